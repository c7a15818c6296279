// Sends a message, or one again.
import { base64Of, textOf, textOrHex } from './bytes.js';
import { toast } from './dom.js';
import { size } from './format.js';
import { columns, field, input, openForm, pairsOf, select } from './forms.js';
import { t } from './texts.js';

// In Base64 it fits the largest request that the endpoint takes.
const bytesMax = 1.4 * 1024 * 1024;

function encode(text, format) {
    if (format === 'null') return null;
    if (format === 'text') return base64Of(new TextEncoder().encode(text));
    const digits = text.replace(/\s/g, '');
    if (digits.length % 2 || /[^\da-f]/i.test(digits)) throw new Error(t('Hex needs two digits, 0 to f, for each byte.'));
    return base64Of((digits.match(/../g) ?? []).map(pair => parseInt(pair, 16)));
}

const formatOf = base64 => base64 && textOf(base64) === null ? 'hex' : 'text';

export function sendMessage(view, topic, original = { key: null, value: '', headers: [] }) {
    const formats = [['text', t('Text')], ['hex', 'Hex']];
    const headerLines = original.headers.map(header => `${header.key}: ${textOrHex(header.value) ?? ''}`).join('\n');
    const dialog = openForm({
        title: t('Send message'),
        content: [
            field(t('Key'), input('key', { value: textOrHex(original.key), placeholder: 'null' })),
            field(t('Value'), input('value', { value: textOrHex(original.value), rows: 7 }, 'textarea')),
            field(t('Headers'), input('headers', { value: headerLines, placeholder: 'name: value' }, 'textarea'),
                t('Optional, one in each line.')),
            columns(
                field(t('Key as'), select('keyFormat', formats, formatOf(original.key))),
                field(t('Value as'), select('valueFormat', [...formats, ['null', t('Tombstone (null)')]],
                    original.value === null ? 'null' : formatOf(original.value))),
                field(t('Partition'), select('partition', [['', t('By key')], ...topic.logs.map(log => log.partition)],
                    String(original.partition)))),
        ],
        action: t('Send'),
        async submit(values) {
            const sent = await view.change('records/send', { topic: topic.name, partition: values.partition, ...recordOf(values) });
            toast(t('Sent to partition {0}, offset {1}.', sent.partition, sent.offset));
            dispatchEvent(new Event('messagesent'));
        },
    });
    const shown = new FormData(dialog.querySelector('form'));

    // Fields change line ends, so what was not edited is sent byte for byte as it was.
    function recordOf(values) {
        const isKept = (...names) => names.every(name => values[name] === shown.get(name));
        const record = {
            key: isKept('key', 'keyFormat') ? original.key : encode(values.key, values.keyFormat) || null,
            value: isKept('value', 'valueFormat') ? original.value : encode(values.value, values.valueFormat),
            headers: isKept('headers') ? original.headers : pairsOf(values.headers, ':').map(([key, text]) =>
                original.headers.find(old => old.key === key && textOrHex(old.value) === text) ?? { key, value: encode(text, 'text') }),
        };
        if (JSON.stringify(record).length * 3 / 4 > bytesMax) throw new Error(t('The console sends at most {0}.', size(bytesMax)));
        return record;
    }
}
