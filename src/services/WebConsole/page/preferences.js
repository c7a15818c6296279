// What the browser remembers for its user.

const key = 'kafka-console';

function read() {
    try {
        return JSON.parse(localStorage.getItem(key));
    } catch {
        return null;
    }
}

export const preferences = { theme: 'system', zone: 'local', language: navigator.language.slice(0, 2), stars: [], ...read() };

export function prefer(changes) {
    Object.assign(preferences, changes);
    try {
        localStorage.setItem(key, JSON.stringify({ ...read(), ...changes }));
    } catch {
        // Without storage they hold until the page is closed.
    }
}
