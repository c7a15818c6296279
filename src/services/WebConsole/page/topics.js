import { call, session } from './api.js';
import { deletedTopics } from './copies.js';
import { address, badge, button, empty, h, heading, link, toggle } from './dom.js';
import { ago, duration, number, size, time, unknown } from './format.js';
import { checkbox, columns, field, input, openForm, pairsOf } from './forms.js';
import { lagOf } from './lag.js';
import { prefer, preferences } from './preferences.js';
import { topicSelection } from './selection.js';
import { column, figure, list, sortable } from './table.js';
import { t } from './texts.js';
import { withoutUnit } from './units.js';
import { change, rest } from './view.js';

export default async function topicsPage(view) {
    // The right to create may be given for names and prefixes, so only a try tells.
    const create = session.mayChange && button(t('Create topic'), createTopic, 'primary');
    const selection = topicSelection(view);
    return [heading(t('Topics'), null, create), selection.bar, await list(view, {
        async load(choices) {
            const stars = preferences.stars.map(topic => ({ topic }));
            const response = await view.ask('topics', { ...choices, ...view.choices('internal'), stars });
            selection.show(response.rows);
            return response;
        },
        tools: checkbox(t('Show internal topics'), {
            checked: view.query.has('internal'),
            onchange(event) {
                view.remember({ internal: event.target.checked });
                view.refresh();
            },
        }),
        columns: [
            session.mayChange && selection.column,
            sortable(column(t('Name'), row => [star(view, row.name), link(row.name, 't', row.name), ' ', badges(row)], 'wrap'), 'name'),
            sortable(figure(t('Partitions'), 'partitions', number, 'minor')),
            sortable(figure(t('Replicas'), 'replicas', number, 'minor')),
            sortable(figure(t('Messages'), 'records')),
            sortable(figure(t('Messages/s'), 'rate', number, 'minor')),
            sortable(figure(t('Size'), 'bytes', size)),
            column(t('Retention'), row => row.configs && retention(row.configs), 'number.minor'),
            sortable(figure(t('Groups'), 'groups', number, 'minor')),
            sortable(column(t('Worst lag'), lagOf, 'number.minor'), 'lag'),
            sortable(figure(t('Last write'), 'lastWrite', lastUse, 'minor')),
            sortable(figure(t('Last commit'), 'lastCommit', lastUse, 'minor')),
        ],
        none: () => empty(t('No topics yet'), t('Topics that you may see appear here as soon as they are created.')),
    }), h('small',
        t('A reader without a group is not seen, nor is a group whose offsets have expired.'), ' ',
        t('The last write is the newest timestamp of a stored message, which its producer may have set.'),
    ), await deletedTopics(view)];
}

const lastUse = ({ state, timeMs }) => state === 'known' ? h('span', { title: time(timeMs) }, ago(timeMs))
    : { none: t('none'), deleted: t('all deleted') }[state] ?? unknown;

const badges = row => [row.copy && [badge(t('Being copied')), ' '], warning(row)];

const warning = ({ problem }) => problem && (problem === 'offline' ? badge(t('Offline'), 'bad') : badge(t('Not in sync'), 'warn'));

function retention({ 'cleanup.policy': policy, 'retention.ms': ms }) {
    const ways = [policy.includes('compact') && t('compacted'), policy.includes('delete') && ms >= 0 && duration(Number(ms))];
    return ways.filter(Boolean).join(', ') || t('no time limit');
}

function star(view, name) {
    const isStarred = preferences.stars.includes(name);
    return toggle(isStarred ? '★' : '☆', () => {
        prefer({ stars: isStarred ? preferences.stars.filter(other => other !== name) : [...preferences.stars, name] });
        view.refresh();
    }, 'quiet.star', { 'aria-pressed': String(isStarred), 'aria-label': t('Keep {0} at the top', name) });
}

function createTopic() {
    const count = name => input(name, { type: 'number', min: 1, placeholder: t('Default') });
    openForm({
        title: t('Create topic'),
        content: [
            field(t('Name'), input('topic', { required: true }), t('Letters, digits, dots, underscores and hyphens.')),
            columns(field(t('Partitions'), count('partitions')), field(t('Replicas'), count('replicas'))),
            field(t('Settings'), input('configs', { placeholder: 'retention.ms=7d' }, 'textarea'), t('Optional, one in each line.')),
        ],
        action: t('Create'),
        async submit(values) {
            const topic = values.topic.trim();
            const configs = pairsOf(values.configs, '=').map(([name, value]) => ({ name, value: withoutUnit(name, value) }));
            await change('topics/create', { ...values, topic, configs });
            // The controller responds before the brokers have heard of it.
            const isServed = () => call('topic', { topic }).then(found => found.records !== null, () => false);
            for (let tries = 0; tries < 20 && !await isServed(); tries++) await rest(200);
            location.hash = address('t', topic);
        },
    });
}
