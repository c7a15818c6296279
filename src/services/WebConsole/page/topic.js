// One topic: #/t/NAME, #/t/NAME/TAB, or #/t/NAME/PARTITION/OFFSET for one record.
import { may, mayChange } from './api.js';
import { configList } from './configs.js';
import { afterEmptying, copyNotice, wayBack } from './copies.js';
import { address, badge, button, empty, figures, h, heading, link, notice, patch, tabs, toast } from './dom.js';
import { number, size } from './format.js';
import { closeButton, confirmByName, field, input, openDialog, openForm } from './forms.js';
import { lagOf, missingParts } from './lag.js';
import { messageBrowser } from './messages.js';
import { recordDetails } from './record.js';
import { sendMessage } from './send.js';
import { column, failedPart, figure, table } from './table.js';
import { t } from './texts.js';
import { change, rest, settleMs } from './view.js';

export default async function topicPage(view, name, chosenTab = undefined, offset = undefined) {
    const head = h('div.stack');
    const facts = h('section.card');
    const tabOf = shown => chosenTab ?? (may('Read', shown) ? 'messages' : 'partitions');
    const describers = new Map([['partitions', partitions], ['groups', readers]]);
    const topic = await view.watch(async () => {
        const now = await view.ask('topic', { topic: name });
        patch(head, summary(view, now));
        patch(facts, describers.get(tabOf(now))?.(now));
        return now;
    });
    const tab = tabOf(topic);

    async function content() {
        if (describers.has(tab)) return facts;
        if (tab === 'settings') return configList(view, 'Topic', name, mayChange('AlterConfigs', topic), topic.topicId);
        if (offset === undefined) return messageBrowser(view, topic);
        const record = await view.ask('record', { topic: name, partition: tab, offset });
        return h('section.card.bar.stack', h('h2', t('Partition {0}, offset {1}', tab, offset)), recordDetails(view, topic, record));
    }

    const titles = {
        ...may('Read', topic) && { messages: t('Messages') },
        partitions: t('Partitions'),
        groups: t('Groups'),
        ...may('DescribeConfigs', topic) && { settings: t('Settings') },
    };
    return [
        head,
        tabs(name, Object.entries(titles).map(([key, title]) => [title, address('t', name, key), key === tab])),
        await content().catch(failedPart),
    ];
}

const summary = (view, topic) => [
    heading(topic.name, link(t('Topics'), 'topics'), !topic.isInternal && [
        mayChange('Delete', topic) && button(t('Delete topic'), () => deleteTopic(topic), 'bad'),
        !topic.copy && mayChange('Delete', topic)
            && button(t('Empty topic'), () => topic.emptyRefusal ? refuseToEmpty(topic) : emptyTopic(view, topic), 'bad'),
        !topic.copy && mayChange('Alter', topic) && button(t('Add partitions'), () => addPartitions(view, topic)),
        !topic.copy && mayChange('Write', topic) && button(t('Send message'), () => sendMessage(view, topic), 'primary'),
    ]),
    copyNotice(topic.copy),
    figures([
        [t('Messages'), number(topic.records)],
        [t('Messages/s'), number(topic.rate)],
        [topic.isTiered ? t('Local size') : t('Size'), size(topic.bytes)],
        ...topic.isTiered ? [[t('Remote size'), size(topic.remoteBytes)], [t('Messages not copied'), number(topic.uncopied)]] : [],
        [t('Partitions'), number(topic.partitions)],
        [t('Replicas'), number(topic.replicas)],
        [t('Worst lag'), lagOf(topic, topic.isPartial || topic.isLimited)],
    ]),
];

const replicas = log => log.replicas.map(id => [log.inSync.includes(id) ? badge(id) : badge(`${id}: ${t('Not in sync')}`, 'warn'), ' ']);

const partitions = topic => table([
    column(t('Partition'), ({ partition }) =>
        may('Read', topic) ? h('a', { href: `${address('t', topic.name)}?partition=${partition}` }, partition) : partition),
    column(t('Leader'), log => log.leader ?? badge(t('Offline'), 'bad')),
    column(t('Replicas'), replicas),
    figure(t('Start offset'), 'start'),
    figure(t('End offset'), 'end'),
    figure(t('Messages/s'), 'rate'),
    figure(topic.isTiered ? t('Local size') : t('Size'), 'bytes', size),
    ...topic.isTiered ? [figure(t('Remote size'), 'remoteBytes', size), figure(t('Messages not copied'), 'uncopied')] : [],
], topic.logs);

const readers = topic => [
    h('div.stack.bar', missingParts(topic)),
    topic.readers.length === 0 ? empty(t('No group has committed offsets in this topic')) : table([
        column(t('Name'), group => link(group.name, 'g', group.name), 'wrap'),
        column(t('State'), group => badge(group.state)),
        column(t('Lag'), lagOf, 'number'),
    ], topic.readers),
];

const deleteTopic = ({ name, topicId, ...topic }) => confirmByName(
    t('Delete topic'), `${t('All its messages are deleted.')} ${wayBack([topic])}`, name, async () => {
        await change('topics/delete', { topic: name, topicId });
        toast(t('Deleted {0}.', name));
        location.hash = address('topics');
    });

const refuseToEmpty = ({ emptyRefusal }) =>
    openDialog(t('Empty topic'), [notice('warn', emptyRefusal), h('div.row.actions', closeButton(t('Close')))]);

const emptyTopic = (view, { name, topicId }) => confirmByName(
    t('Empty topic'), `${t('All its messages are deleted.')} ${afterEmptying()}`, name, async () => {
        await view.change('records/delete', { topic: name, topicId }).finally(() => dispatchEvent(new Event('messageschanged')));
    });

const addPartitions = (view, topic) => openForm({
    title: t('Add partitions'),
    content: field(
        t('Partitions in all'),
        input('partitions', { type: 'number', required: true, min: topic.partitions + 1, value: topic.partitions + 1 }),
        t('Keys will move to other partitions, and a compacted topic keeps their old values for good. Partitions cannot be removed.')),
    action: t('Save'),
    async submit(values) {
        await view.change('topics/grow', { ...values, topic: topic.name, topicId: topic.topicId });
        // The choice of partitions above the messages is made with the page.
        await rest(settleMs);
        if (!view.signal.aborted) dispatchEvent(new Event('hashchange'));
    },
});
