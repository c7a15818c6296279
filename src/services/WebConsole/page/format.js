// Numbers and times for people. What is not known is a dash, never a zero.
import { preferences } from './preferences.js';
import { language } from './texts.js';

export const unknown = '–';

const known = format => value => value === null || value === undefined ? unknown : format(value);
const whole = new Intl.NumberFormat(language, { maximumFractionDigits: 0 });
const fine = new Intl.NumberFormat(language, { maximumFractionDigits: 1 });
const relative = new Intl.RelativeTimeFormat(language);
const unitFormats = {};
const timeUnits = [['day', 86_400_000], ['hour', 3_600_000], ['minute', 60_000], ['second', 1000]];

export const number = known(value => (Math.abs(value) < 100 ? fine : whole).format(value));

export const size = known(bytes => {
    const power = Math.min(5, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
    return `${number(bytes / 1024 ** power)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'][power]}`;
});

const unitOf = ms => timeUnits.find(([, length]) => Math.abs(ms) >= length) ?? timeUnits.at(-1);

export const duration = known(ms => {
    const [unit, length] = unitOf(ms);
    unitFormats[unit] ??= new Intl.NumberFormat(language, { style: 'unit', unit, maximumFractionDigits: 1 });
    return unitFormats[unit].format(ms / length);
});

export function ago(timeMs) {
    const ms = timeMs - Date.now();
    const [unit, length] = unitOf(ms);
    return relative.format(Math.trunc(ms / length), unit);
}

export const localZone = () => new Intl.DateTimeFormat().resolvedOptions().timeZone;

export const zone = () => preferences.zone === 'utc' ? 'UTC' : localZone();

/** 2025-01-31 17:05:09.123 in the chosen zone. Producers may send any number: one that is no time is shown as it is. */
export function time(ms) {
    const shift = preferences.zone === 'utc' ? 0 : new Date(ms).getTimezoneOffset() * 60_000;
    return ms < 0 ? unknown : new Date(ms - shift).toJSON()?.replace('T', ' ').slice(0, -1) ?? String(ms);
}

export const clock = ms => time(ms).slice(11, 19);

export const timeForInput = ms => time(ms).slice(0, 19).replace(' ', 'T');

export const timeOfInput = text => Date.parse(preferences.zone === 'utc' ? `${text}Z` : text);
