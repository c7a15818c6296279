// Texts stand in English where they are used; texts-LANGUAGE.js has each of them in another language.
import { preferences } from './preferences.js';

export const languages = { en: 'English', de: 'Deutsch', zh: '中文' };

export const language = Object.hasOwn(languages, preferences.language) ? preferences.language : 'en';

let translations = {};

export async function loadTexts() {
    if (language !== 'en') translations = (await import(`./texts-${language}.js`)).default;
    document.documentElement.lang = language;
}

/** The text in the user's language, with the values in the places of {0}, {1} and so on. */
export const t = (text, ...values) => (translations[text] ?? text).replace(/\{(\d)\}/g, (_, index) => values[index]);
