// Saves records as a file. What is no text is saved in Base64, and says so.
import { decodedOf, textOf } from './bytes.js';
import { button, h, notice, patch, toast } from './dom.js';
import { number } from './format.js';
import { closeButton, openDialog } from './forms.js';
import { Pass } from './pass.js';
import { t } from './texts.js';

/** Lists hold only the beginning of large records. */
export const wholeRecord = async (view, topic, record) =>
    record.isCut ? view.ask('record', { topic, partition: record.partition, offset: record.offset }) : record;

function encoded(name, base64) {
    const text = base64 === null ? null : textOf(base64);
    return { [name]: text ?? base64, [`${name}Encoding`]: base64 === null ? null : text === null ? 'base64' : 'text' };
}

const rowOf = (record, fields) => ({
    partition: record.partition,
    offset: record.offset,
    timestamp: record.timestamp,
    ...encoded('key', record.key),
    ...encoded('value', record.value),
    headers: record.headers.map(header => ({ key: header.key, ...encoded('value', header.value) })),
    decodedKey: decodedOf(record, 'key')?.text ?? null,
    decodedValue: decodedOf(record, 'value')?.text ?? null,
    transaction: record.transaction,
    ...Object.fromEntries(fields.map(({ path }, at) => [path, record.fields[at].text]).filter(([path]) => /[.[]/.test(path))),
});

/** A spreadsheet would run such a text, unless an apostrophe stands before it. A negative number is no formula. */
const isFormula = text => /^(\s*[=+\-@＝＋－＠]|[\t\r\n])/.test(text) && !/^-\d+(\.\d+)?(e[+-]?\d+)?$/i.test(text);

function cell(value) {
    if (value === null || typeof value === 'number') return value;
    const text = Array.isArray(value) ? JSON.stringify(value) : value;
    return `"${isFormula(text) ? '\'' : ''}${text.replaceAll('"', '""')}"`;
}

/** A text may begin with an apostrophe of its own, so the encoding says whether to remove one. */
function csvCells(row) {
    const encodingOf = name => row[name] && isFormula(row[name]) ? `apostrophe+${row[`${name}Encoding`]}` : row[`${name}Encoding`];
    return Object.values({ ...row, keyEncoding: encodingOf('key'), valueEncoding: encodingOf('value') }).map(cell);
}

const csvLine = cells => `${cells.join(',')}\r\n`;

const writers = {
    JSON: {
        row: (row, isFirst) => `${isFirst ? '[' : ','}\n${JSON.stringify(row, null, 2)}`,
        end: count => count > 0 ? '\n]\n' : '[]\n',
    },
    CSV: {
        // Without the byte order mark, Excel takes the file to be in the code page of the system.
        row: (row, isFirst) => (isFirst ? `\uFEFF${csvLine(Object.keys(row).map(name => /\W/.test(name) ? cell(name) : name))}` : '')
            + csvLine(csvCells(row)),
        end: () => '',
    },
};

/** Each part becomes a blob at once, which the browser keeps outside of the page's memory, and on disk if need be. */
class RecordFile {
    count = 0;
    #parts = [];

    constructor(topic, format, fields = []) {
        Object.assign(this, { name: `${topic}.${format.toLowerCase()}`, writer: writers[format], fields });
    }

    add(records) {
        const cut = records.find(record => record.isCut);
        if (cut) throw new Error(t('The message at offset {0} is too large for the console.', cut.offset));
        this.#parts.push(new Blob(records.map(record => this.writer.row(rowOf(record, this.fields), this.count++ === 0))));
    }

    save(prefix = '') {
        download(prefix + this.name, new Blob([...this.#parts, this.writer.end(this.count)]));
    }
}

async function saveListed(view, topic, records, format) {
    const file = new RecordFile(topic, format);
    for (const listed of records.filter(record => !record.isAbortMarker)) file.add([await wholeRecord(view, topic, listed)]);
    file.save();
}

function saveMatches(view, question, format) {
    const file = new RecordFile(question.topic, format, question.fields);
    const body = h('div.stack', { 'aria-live': 'polite' });
    const dialog = openDialog(t('Save as {0}', format), body);
    const pass = new Pass('records/export', question, step => file.add(step.records), () => {
        const result = t('Exported messages: {0}.', number(file.count));
        const isIncomplete = !pass.isRunning && !pass.isDone;
        if (!dialog.open) return;
        patch(body, pass.progress(result), pass.remarks(), isIncomplete && notice('warn', t('The export is not complete.')),
            h('div.row.actions', pass.isRunning ? button(t('Stop'), () => pass.stop()) : closeButton(t('Close')), isIncomplete && [
                button(t('Save this part'), () => file.save('incomplete-')), button(t('Continue'), () => pass.goOn(), 'primary'),
            ]));
        if (!pass.isDone) return;
        if (pass.unevaluated === 0) dialog.close();
        toast(result);
        file.save();
    });
    dialog.addEventListener('close', () => pass.stop());
    view.signal.addEventListener('abort', () => pass.stop());
    pass.goOn();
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
    button(t('Save as {0}', format), () => saveListed(view, topic, records, format).catch(error => toast(error.message))));

/** For all matches of a search, not only those on the page. withQuestion calls its argument with the search. */
export const exportButtons = (view, withQuestion) => Object.keys(writers).map(format =>
    button(t('Save as {0}', format), () => withQuestion(question => saveMatches(view, question, format))));
