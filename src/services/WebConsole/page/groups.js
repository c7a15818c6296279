import { sparkline } from './chart.js';
import { badge, commas, empty, h, heading, link } from './dom.js';
import { duration, number } from './format.js';
import { lagOf } from './lag.js';
import { column, figure, list, sortable } from './table.js';
import { t } from './texts.js';

const topicsNamedMax = 3;

// Whether a share group with such a backlog advances shows only after a minute.
const shareLagMsMax = 60_000;

const isKnownToRead = ({ type, lagMs, isBeyondEnd }) => lagMs !== null && !isBeyondEnd && !(type === 'share' && lagMs > shareLagMsMax);

export const outOfRangeBadge = () =>
    h('span.badge.warn', { title: t('Consumers continue where auto.offset.reset says.') }, t('Offset out of range'));

/** “Stable” is only about the members, so it is green only if the group is known to keep reading. */
export const stateBadge = group => group.isStuck ? badge(t('Not advancing'), 'bad')
    : badge(group.state, { Stable: isKnownToRead(group) ? 'good' : 'faint', Empty: 'faint', Dead: 'bad' }[group.state] ?? 'warn');

export const lagTrend = group => group.trend.map(([at, end, committed]) => [at, end === null ? null : end - committed]);

const topicLinks = ({ topics }) => [
    commas(topics.slice(0, topicsNamedMax).map(name => link(name, 't', name))),
    topics.length > topicsNamedMax && ` +${topics.length - topicsNamedMax}`,
];

export default async function groupsPage(view) {
    return [heading(t('Groups')), await list(view, {
        load: choices => view.ask('groups', choices),
        columns: [
            sortable(column(t('Name'), group => link(group.name || '""', 'g', group.name), 'wrap'), 'name'),
            column(t('State'), group => [stateBadge(group), group.isBeyondEnd && h('p', outOfRangeBadge())]),
            column(t('Type'), 'type', 'minor'),
            column(t('Topics'), topicLinks, 'wrap.minor'),
            figure(t('Members'), 'members', number, 'minor'),
            sortable(column(t('Lag'), lagOf, 'number'), 'lag'),
            sortable(figure(t('Behind by'), 'lagMs', duration, 'minor')),
            column(t('Trend'), group => sparkline(lagTrend(group)), 'minor'),
        ],
        none: () => empty(t('No groups yet'), t('A group appears here when a consumer with a group.id joins it or commits offsets.')),
    })];
}
