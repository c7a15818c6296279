// From what a user types to bytes in Base64, and back, without losing any.
import { base64Of, bytesOf, hexOf, textOf } from './bytes.js';
import { t } from './texts.js';

export const utf8 = text => base64Of(new TextEncoder().encode(text));

const isHex = digits => digits.length % 2 === 0 && !/[^\da-f]/i.test(digits);

const fromHex = digits => base64Of((digits.match(/../g) ?? []).map(pair => parseInt(pair, 16)));

function integer(text, bits) {
    if (!/^-?\d+$/.test(text) || BigInt.asIntN(bits, BigInt(text)) !== BigInt(text)) return null;
    return fromHex(BigInt.asUintN(bits, BigInt(text)).toString(16).padStart(bits / 4, '0'));
}

function double(text) {
    const bytes = new DataView(new ArrayBuffer(8));
    bytes.setFloat64(0, Number(text));
    return text && !Number.isNaN(Number(text)) ? base64Of(new Uint8Array(bytes.buffer)) : null;
}

/** As Kafka's serializers write them; each gives null for a text that is no such value. */
export const binaryFormats = {
    Int32: text => integer(text, 32),
    Int64: text => integer(text, 64),
    Double: double,
    UUID: text => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text) ? fromHex(text.replaceAll('-', '')) : null,
};

export function encode(text, format) {
    if (format === 'null') return null;
    if (format === 'hex') {
        const digits = text.replace(/\s/g, '');
        if (!isHex(digits)) throw new Error(t('Hex needs two digits, 0 to f, for each byte.'));
        return fromHex(digits);
    }
    const bytes = format in binaryFormats ? binaryFormats[format](text.trim()) : utf8(text);
    if (bytes === null) throw new Error(t('“{0}” is not a valid {1}.', text.slice(0, 50), format));
    return bytes;
}

/** A text area has only line feeds. The lines of the edited text get the ends that they had in the original. */
export function withLineEnds(original, edited) {
    const ends = original.match(/\r\n?|\n/g) ?? [];
    const [before, after] = [original.split(/\r\n?|\n/), edited.split('\n')];
    const firstEdited = Math.max(0, after.findIndex((line, at) => line !== before[at]));
    const endOf = at => ends[at < firstEdited ? at : Math.max(firstEdited, at + before.length - after.length)] ?? ends.at(-1) ?? '\n';
    return after.map((line, at) => at < after.length - 1 ? line + endOf(at) : line).join('');
}

const headerPattern = /^\s*("(?:[^"\\]|\\.)*"|[^:]*?)\s*:\s*(.*?)\s*$/s;

function lineOf({ key, value }) {
    const quoted = (text, isSpecial) => isSpecial || /^["\s]|\s$|[\r\n]/.test(text) ? JSON.stringify(text) : text;
    const text = value === null ? null : textOf(value);
    const shown = value === null ? 'null' : text === null ? `0x${hexOf(bytesOf(value)).replaceAll(' ', '')}`
        : quoted(text, /^(null$|0x)/.test(text));
    return `${quoted(key, key.includes(':'))}: ${shown}`;
}

function unquoted(text) {
    try {
        return text.startsWith('"') ? JSON.parse(text) : text;
    } catch {
        return text;
    }
}

export const headerLines = headers => headers.map(lineOf).join('\n');

/** A line that was not edited stands for the header that it was made of. */
export function headersOf(lines, originals) {
    // Names that are not UTF-8 may look alike, so equal lines take their originals in order.
    const unedited = Map.groupBy(originals, lineOf);
    return lines.split('\n').filter(line => line.trim()).map(line => {
        const alike = unedited.get(line) ?? [{}];
        const { key, keyBytes, value } = alike.length > 1 ? alike.shift() : alike[0];
        if (key !== undefined) return { key, keyBytes, value };
        const [, name, text] = line.match(headerPattern) ?? [];
        if (name === undefined) throw new Error(t('“{0}” is missing in this line: {1}', ':', line));
        const isBinary = text.startsWith('0x') && isHex(text.slice(2));
        return { key: unquoted(name), value: text === 'null' ? null : isBinary ? fromHex(text.slice(2)) : utf8(unquoted(text)) };
    });
}
