// Sends a message, or one again. The form takes its defaults from the topic's records, and asks where those do not decide.
import { fill, h, patch, toast } from './dom.js';
import { headerLines, headersOf } from './encoding.js';
import { size, unknown } from './format.js';
import { columns, field, input, openForm, select, showControl } from './forms.js';
import { Outgoing } from './outgoing.js';
import { partitionerOptions, possiblePartitioners, undecided } from './partitioners.js';
import { t } from './texts.js';

// In Base64 it fits the largest request that the endpoint takes.
const bytesMax = 1.4 * 1024 * 1024;
const typingMs = 200;

export function sendMessage(view, topic, original = undefined) {
    const key = new Outgoing(
        'key', [t('Key'), t('Key as'), t('Schema of the key'), t('Subject of the key'), t('Message type of the key')], topic, original);
    const value = new Outgoing('value',
        [t('Value'), t('Value as'), t('Schema of the value'), t('Subject of the value'), t('Message type of the value')], topic, original);
    const headers = input('headers', { value: headerLines(original?.headers ?? []), placeholder: 'name: value' }, 'textarea');
    const partition = select('partition', [['', t('By key')], ...topic.logs.map(log => log.partition)]);
    const partitioner = select('partitioner', []);
    const summary = h('div.notice.accent', { 'aria-live': 'polite' });
    const led = topic.logs.filter(log => log.leader !== null);
    const anyPartition = led[Math.floor(Math.random() * led.length)]?.partition ?? 0;
    let sample, typing, latest;

    const isAsOriginal = () => partition.value === '' && key.isKept;
    const isHashed = () => partition.value === '' && !key.isKept && !key.isNull && (sample?.partitions ?? topic.partitions) > 1;

    function partitionOf({ partitions }) {
        if (isAsOriginal()) return original.partition;
        if (!isHashed()) return partition.value === '' ? anyPartition : Number(partition.value);
        const found = new Set((partitioner.value ? [partitioner.value] : possiblePartitioners(sample)).map(name => partitions?.[name]));
        return found.size === 1 ? [...found][0] : undefined;
    }

    /** Shows what would be sent. Gives the arguments for that, or the first thing that the user must choose or correct. */
    async function prepare() {
        const turn = latest = {};
        const record = { topic: topic.name }, problems = [];
        const headersNow = () => ({ headers: headersOf(headers.value, original?.headers ?? []) });
        for (const read of [() => key.parameters(), () => value.parameters(), headersNow]) {
            try {
                Object.assign(record, read());
            } catch (error) {
                problems.push(error);
            }
        }
        if (JSON.stringify(record).length * 3 / 4 > bytesMax) return new Error(t('The console sends at most {0}.', size(bytesMax)));
        const preview = await view.ask('records/preview', record).catch(error => problems.push(error) && {});
        if (turn !== latest) return null;
        problems.push(key.take(preview.key), value.take(preview.value));
        record.partition = partitionOf(preview);
        patch(summary, h('p', key.describe(preview.key)), h('p', value.describe(preview.value)),
            h('p', `${t('Partition')}: ${record.partition ?? unknown}`, isAsOriginal() && ` (${t('as in the original')})`));
        return problems.find(Boolean) ?? (record.partition === undefined ? undecided(t('Partitioner')) : record);
    }

    function showControls(changed) {
        for (const part of [key, value]) part.showControls(changed);
        showControl(partitioner, isHashed());
    }

    const sampled = view.ask('records/sample', { topic: topic.name }).catch(() => undefined).then(response => {
        sample = response;
        key.adopt(sample?.key);
        value.adopt(sample?.value);
        fill(partitioner, partitionerOptions(sample));
        showControls();
        prepare();
    });
    const dialog = openForm({
        title: t('Send message'),
        content: [
            key.textField, value.textField,
            field(t('Headers'), headers, t('One “name: value” in each line. A value may also be null, 0x00ff or a "JSON string".')),
            columns(key.formatField, value.formatField, field(t('Partition'), partition)),
            key.schemaFields, value.schemaFields, field(t('Partitioner'), partitioner), summary,
        ],
        action: t('Send'),
        async submit() {
            clearTimeout(typing);
            await sampled;
            const record = await prepare();
            if (!record || !dialog.open) return false;
            if (record instanceof Error) throw record;
            const sent = await view.change('records/send', record);
            toast(t('Sent to partition {0}, offset {1}.', sent.partition, sent.offset));
            dispatchEvent(new Event('messageschanged'));
            return true;
        },
    });
    dialog.oninput = ({ target }) => {
        showControls(target);
        clearTimeout(typing);
        latest = null;
        typing = setTimeout(() => sampled.then(prepare), typingMs);
    };
    showControls();
}
