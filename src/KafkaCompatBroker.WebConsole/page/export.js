// Saves records as a file. What is no text is saved in Base64, and says so.
import { decodedOf, textOf } from './bytes.js';
import { button, h, toast } from './dom.js';
import { t } from './texts.js';

/** Lists hold only the beginning of large records. */
export const wholeRecord = async (view, topic, record) =>
    record.isCut ? view.ask('record', { topic, partition: record.partition, offset: record.offset }) : record;

function encoded(name, base64) {
    const text = base64 === null ? null : textOf(base64);
    return { [name]: text ?? base64, [`${name}Encoding`]: base64 === null ? null : text === null ? 'base64' : 'text' };
}

const rowOf = record => ({
    partition: record.partition,
    offset: record.offset,
    timestamp: record.timestamp,
    ...encoded('key', record.key),
    ...encoded('value', record.value),
    headers: record.headers.map(header => ({ key: header.key, ...encoded('value', header.value) })),
    decodedKey: decodedOf(record, 'key')?.text ?? null,
    decodedValue: decodedOf(record, 'value')?.text ?? null,
});

/** A spreadsheet would run what begins like a formula; behind an apostrophe it stays text. */
function cell(value) {
    if (value === null || typeof value === 'number') return value;
    const text = Array.isArray(value) ? JSON.stringify(value) : value;
    return `"${text.replace(/^(?=\s*[=+\-@]|[\t\r])/, '\'').replaceAll('"', '""')}"`;
}

const writers = {
    JSON: rows => JSON.stringify(rows, null, 2),
    CSV: rows => [Object.keys(rows[0] ?? {}), ...rows.map(row => Object.values(row).map(cell))].map(line => `${line}\r\n`).join(''),
};

async function save(view, topic, records, format) {
    const rows = [];
    for (const listed of records.filter(record => !record.isAbortMarker)) {
        const record = await wholeRecord(view, topic, listed);
        if (record.isCut) throw new Error(t('The message at offset {0} is too large for the console.', record.offset));
        rows.push(rowOf(record));
    }
    download(`${topic}.${format.toLowerCase()}`, writers[format](rows));
}

export function download(name, content) {
    const href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
    h('a', { href, download: name }).click();
    URL.revokeObjectURL(href);
}

/** The clipboard's own interface exists only with HTTPS and on localhost. */
function copy(text) {
    const put = event => {
        event.clipboardData.setData('text/plain', text);
        event.preventDefault();
    };
    document.addEventListener('copy', put);
    const isCopied = document.execCommand('copy');
    document.removeEventListener('copy', put);
    return isCopied;
}

/** Says on the button itself that it has copied, because a dialog covers the toast. */
export const copyButton = text => button(t('Copy'), ({ target }) => {
    target.textContent = copy(text()) ? t('Copied') : t('Not allowed');
    setTimeout(() => target.textContent = t('Copy'), 1500);
}, 'quiet.accent');

export const saveButtons = (view, topic, records) => Object.keys(writers).map(format =>
    button(t('Save as {0}', format), () => save(view, topic, records, format).catch(error => toast(error.message))));
