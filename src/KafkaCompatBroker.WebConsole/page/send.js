// Sends a message, or one again.
import { session } from './api.js';
import { base64Of, decodedOf, textOf, textOrHex } from './bytes.js';
import { toast } from './dom.js';
import { size } from './format.js';
import { columns, field, input, openForm, pairsOf, select, showControl } from './forms.js';
import { t } from './texts.js';

// In Base64 it fits the largest request that the endpoint takes.
const bytesMax = 1.4 * 1024 * 1024;

function encode(text, format) {
    if (format === 'null') return null;
    if (format !== 'hex') return base64Of(new TextEncoder().encode(text));
    const digits = text.replace(/\s/g, '');
    if (digits.length % 2 || /[^\da-f]/i.test(digits)) throw new Error(t('Hex needs two digits, 0 to f, for each byte.'));
    return base64Of((digits.match(/../g) ?? []).map(pair => parseInt(pair, 16)));
}

/** How the key or the value of a record is edited. */
function editable(record, name) {
    const decoded = decodedOf(record, name);
    if (session.registry && decoded?.schemaId && decoded.text) return { format: 'schema', text: decoded.text };
    return { format: record[name] && textOf(record[name]) === null ? 'hex' : 'text', text: textOrHex(record[name]) };
}

export function sendMessage(view, topic, original = { key: null, value: '', headers: [] }) {
    const formats = [['text', t('Text')], ['hex', 'Hex'], ...session.registry ? [['schema', t('JSON, encoded')]] : []];
    const [key, value] = [editable(original, 'key'), editable(original, 'value')];
    const subjects = ['key', 'value'].map(name => input(`${name}Subject`, { value: `${topic.name}-${name}`, required: true }));
    const headerLines = original.headers.map(header => `${header.key}: ${textOrHex(header.value) ?? ''}`).join('\n');
    const dialog = openForm({
        title: t('Send message'),
        content: [
            field(t('Key'), input('key', { value: key.text, placeholder: 'null' })),
            field(t('Value'), input('value', { value: value.text, rows: 7 }, 'textarea')),
            field(t('Headers'), input('headers', { value: headerLines, placeholder: 'name: value' }, 'textarea'),
                t('Optional, one in each line.')),
            columns(
                field(t('Key as'), select('keyFormat', formats, key.format)),
                field(t('Value as'), select('valueFormat', [...formats, ['null', t('Tombstone (null)')]],
                    original.value === null ? 'null' : value.format)),
                field(t('Partition'), select('partition', [['', t('By key')], ...topic.logs.map(log => log.partition)],
                    String(original.partition)))),
            columns(field(t('Subject of the key'), subjects[0]), field(t('Subject of the value'), subjects[1])),
        ],
        action: t('Send'),
        async submit(values) {
            const sent = await view.change('records/send', { topic: topic.name, partition: values.partition, ...recordOf(values) });
            toast(t('Sent to partition {0}, offset {1}.', sent.partition, sent.offset));
            dispatchEvent(new Event('messageschanged'));
        },
    });
    const form = dialog.querySelector('form');
    form.onchange = () => [form.keyFormat, form.valueFormat].forEach((format, at) => showControl(subjects[at], format.value === 'schema'));
    form.onchange();
    const shown = new FormData(form);

    // Fields change line ends, so what was not edited is sent byte for byte as it was.
    function recordOf(values) {
        const isKept = (...names) => names.every(name => (values[name] ?? null) === shown.get(name));
        const record = {
            ...isKept('key', 'keyFormat', 'keySubject') ? { key: original.key }
                : { key: encode(values.key, values.keyFormat) || null, keySubject: values.keySubject },
            ...isKept('value', 'valueFormat', 'valueSubject') ? { value: original.value }
                : { value: encode(values.value, values.valueFormat), valueSubject: values.valueSubject },
            headers: isKept('headers') ? original.headers : pairsOf(values.headers, ':').map(([name, text]) =>
                original.headers.find(old => old.key === name && textOrHex(old.value) === text)
                    ?? { key: name, value: encode(text, 'text') }),
        };
        if (JSON.stringify(record).length * 3 / 4 > bytesMax) throw new Error(t('The console sends at most {0}.', size(bytesMax)));
        return record;
    }
}
