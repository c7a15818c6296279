import { mayChange } from './api.js';
import { chart } from './chart.js';
import { address, badge, button, card, empty, figures, h, heading, link, notice, patch, toast } from './dom.js';
import { ago, duration, number, time } from './format.js';
import { confirmByName, field, openForm, removeButton, select } from './forms.js';
import { lagTrend, outOfRangeBadge, stateBadge } from './groups.js';
import { lagOf } from './lag.js';
import { resetOffsets, runningWarning, skipMessage } from './reset.js';
import { actions, column, figure, list, sortable, table } from './table.js';
import { t } from './texts.js';
import { change } from './view.js';

const committedOf = row => row.committed === null ? t('No commit') : number(row.committed);

// A phone has no room for a column of partitions beside the lag.
const placeOf = ({ topic, partition }) => [link(topic, 't', topic), h('small.phone', `${t('Partition')} ${partition}`)];

const owner = ({ id, clientId, host }) => h('p', { title: id }, clientId || id, h('small', host));

const isOutside = ({ committed, start, end }) => committed !== null && end !== null && (committed < start || committed > end);

const markOf = row => row.transaction ? badge(t('Open transaction'), 'warn')
    : isOutside(row) ? outOfRangeBadge()
    : row.isStuck && badge(t('Not advancing'), 'bad');

/**
 * The mark goes when the consumers are stopped, which they must be for the skip. Without a commit, a consumer may be stuck unmarked on
 * an older message. Share groups skip messages by themselves.
 */
const canSkip = (row, response) => mayChange('Read', response) && response.group.type !== 'share'
    && (row.olderLag > 0 || (row.lag > 0 && (row.isStuck || response.group.members === 0)));

function blocked({ topic, partition, transaction: { transactionalId, producerId, offset, ageMs } }) {
    const name = transactionalId !== null ? `“${transactionalId}”`
        : producerId !== null ? t('of producer {0}', producerId) : t('at offset {0}', offset);
    return notice('warn', t('Consumers with read_committed wait in {0} for the transaction {1}, which has been open for {2}.',
        `${topic}-${partition}`, name, duration(ageMs)));
}

export default async function groupPage(view, name) {
    const head = h('div.stack');
    const members = h('div');
    const nextMessages = row => `${address('t', row.topic)}?from=offset&at=${row.next ?? row.committed ?? 0}&partition=${row.partition}`;
    let latest;
    const skip = row => skipMessage(view, latest.group, row).catch(error => toast(error.message));
    const offsets = await list(view, {
        title: t('Partitions'),
        async load(choices) {
            const response = latest = await view.ask('group', { ...choices, group: name });
            patch(head, summary(view, response), response.rows.filter(row => row.transaction).map(blocked));
            patch(members, memberTable(view, response));
            return response;
        },
        columns: [
            sortable(column(t('Topic'), placeOf, 'short.place'), 'name'),
            figure(t('Partition'), 'partition', number, 'minor'),
            column(t('Committed'), row => h('a', { href: nextMessages(row), 'data-key': 'next' }, committedOf(row)), 'number.minor'),
            figure(t('End offset'), 'end', number, 'minor'),
            sortable(column(t('Lag'), row => [markOf(row), ' ', lagOf(row)], 'number'), 'lag'),
            sortable(figure(t('Behind by'), 'lagMs', duration)),
            column(t('Last moved'), ({ movedAt }) => movedAt && h('span', { title: time(movedAt) }, ago(movedAt))),
            column(t('Member'), ({ members: owners }) => owners.length > 0 ? owners.map(owner) : null),
            actions(row => [row.topic, row.partition], row =>
                canSkip(row, latest) && button(t('Skip this message'), () => skip(row), 'quiet.accent')),
        ],
        none: () => empty(t('No offsets committed yet')),
    });
    return [head, offsets, card(t('Members'), members)];
}

function summary(view, response) {
    const { group } = response;
    return [
        heading(group.name, link(t('Groups'), 'groups'),
            mayChange('Delete', response) && button(t('Delete group'), () => deleteGroup(group), 'bad'),
            mayChange('Delete', response) && group.topics.length > 0
                && button(t('Delete offsets'), () => deleteOffsets(view, group, response.topicIds), 'bad'),
            mayChange('Read', response) && button(t('Reset offsets'), () => resetOffsets(view, group), 'primary')),
        figures([
            [t('State'), stateBadge(group)],
            [t('Members'), number(group.members)],
            [t('Lag'), lagOf(group)],
            [t('Behind by'), duration(group.lagMs)],
            [t('Type'), group.type],
            [t('Coordinator'), t('Broker {0}', group.coordinator)],
        ]),
        group.topics.length > 0 && h('div.columns.charts',
            chart(t('Offsets'), group.trend, { names: [t('End offset'), t('Committed')], fromZero: false }),
            chart(t('Lag'), lagTrend(group))),
    ];
}

function memberTable(view, response) {
    if (response.group.members === null) return empty(t('The coordinator has not returned the members'));
    if (response.members.length === 0) {
        return empty(t('The group has no members'), response.group.hasRecentCommit
            && t('It has committed within the last minute. Consumers that use assign() are no members, and may be running.'));
    }
    const remove = member => removeButton(
        t('Remove {0}?', member.id), t('Its partitions go to the other members. A consumer that is still running joins again.'),
        () => view.change('members/remove', { group: response.group.name, member: member.id, instanceId: member.instanceId }));
    return table([
        column(t('Client ID'), member => [member.clientId, h('small', member.instanceId ?? member.id)], 'wrap'),
        column(t('Host'), 'host'),
        column(t('Partitions'), member => member.assigned.map(part => h('p', `${part.topic}: ${part.partitions.join(', ')}`)), 'wrap'),
        // Kafka has no request that removes members of the other types.
        mayChange('Read', response) && ['classic', 'consumer'].includes(response.group.type) && actions(member => member.id, remove),
    ], response.members);
}

const deleteOffsets = (view, group, topicIds) => openForm({
    title: t('Delete offsets'),
    content: [
        // Members may keep running if they read other topics, and the broker refuses if they do not.
        !(group.members > 0) && runningWarning(group),
        field(t('Topic'), select('topic', [['', t('Choose…')], ...group.topics], '', { required: true }),
            t('The group keeps its offsets in other topics. This cannot be undone.')),
    ],
    action: t('Delete'),
    isDangerous: true,
    async submit({ topic }) {
        await view.change('offsets/delete', { group: group.name, topic, topicId: topicIds[topic] });
        toast(t('Deleted the offsets in {0}.', topic));
    },
});

const deleteGroup = ({ name, ...group }) => confirmByName(
    t('Delete group'), t('Its offsets are deleted. This cannot be undone.'), name, async () => {
        await change('groups/delete', { group: name });
        toast(t('Deleted {0}.', name));
        location.hash = address('groups');
    }, runningWarning(group));
