// Keys, values and headers travel in Base64. The broker adds a decoded text where the bytes are more than plain text.

export const bytesOf = base64 => Uint8Array.from(atob(base64), character => character.charCodeAt(0));

export const base64Of = bytes => btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));

export const hexOf = bytes => Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join(' ');

/** Null for what is no UTF-8, or has bytes that hardly a text has. One that was cut may end inside a character. */
export function textOf(base64, isCut = false) {
    const bytes = bytesOf(base64);
    try {
        const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
        return bytes.some(byte => byte < 9) ? null : decoder.decode(bytes, { stream: isCut });
    } catch {
        return null;
    }
}

export const textOrHex = (base64, isCut) => base64 === null ? null : textOf(base64, isCut) ?? hexOf(bytesOf(base64));

/** The "key" or "value" of a record, or the "value" of a header, as it is shown. */
export const shownText = (owner, name) => decodedOf(owner, name)?.text ?? textOrHex(owner[name], owner.isCut);

export const decodedOf = (owner, name) => name === 'key' ? owner.decodedKey : owner.decodedValue;

export function isJson(text) {
    try {
        return JSON.parse(text) instanceof Object;
    } catch {
        return false;
    }
}
