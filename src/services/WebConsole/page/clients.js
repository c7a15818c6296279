// The traffic of each client over all brokers, and the metrics that clients push to this broker (KIP-714): #/clients/TAB.
import { mayChange, session } from './api.js';
import { badge, button, empty, h, heading, notice, patch } from './dom.js';
import { duration, number, size } from './format.js';
import { checkbox, confirming, field, input, openForm, removeButton } from './forms.js';
import { actions, column, figure, list, sortable, tabbed } from './table.js';
import { language, t } from './texts.js';

export default async function clientsPage(view, tab) {
    return [heading(t('Clients'), tab === 'metrics' && t('Broker {0}', session.node)), await tabbed(view, 'clients', tab, [
        ['connections', t('Connections'), connectionList],
        ['metrics', t('Metrics'), metricList],
        ['subscriptions', t('Subscriptions'), subscriptionList],
    ])];
}

// A broker sums up the clients for which it has no memory in a row without a user.
const nameOf = row => row.user === null ? t('Other clients') : [row.clientId, h('small', row.software.join(', '))];

const throttling = ms => ms > 0 ? badge(`${number(ms)} ms/s`, 'warn') : t('No');

async function connectionList(view) {
    if (!view.query.has('sort')) view.remember({ sort: 'bytesIn', descending: true });
    const gaps = h('div.stack');
    const gap = (brokers, reason) => brokers.length > 0
        && notice('warn', h('strong', t('These figures are partial. Missing brokers: {0}.', brokers.join(', '))), ' ', reason);
    return [gaps, await list(view, {
        async load(choices) {
            const response = await view.ask('clients', { ...choices, ...view.choices('internal') });
            patch(gaps,
                gap(response.unavailableBrokers, t('They are down or have just restarted.')),
                gap(response.unsupportedBrokers, t('They run Apache Kafka or an earlier release.')));
            return response;
        },
        tools: checkbox(t('Show connections of the cluster itself'), {
            checked: view.query.has('internal'),
            onchange(event) {
                view.remember({ internal: event.target.checked });
                view.refresh();
            },
        }),
        columns: [
            sortable(column(t('Client ID'), nameOf, 'wrap'), 'name'),
            column(t('User'), 'user', 'short.minor'),
            column(t('Host'), row => [row.host, h('small', row.listeners.join(', '))]),
            sortable(figure(t('Bytes in/s'), 'bytesIn', size)),
            sortable(figure(t('Bytes out/s'), 'bytesOut', size)),
            sortable(figure(t('Requests/s'), 'requests', number, 'minor')),
            sortable(figure(t('Throttled'), 'throttledMs', throttling)),
            sortable(figure(t('Connections'), 'connections', number, 'minor')),
        ],
        none: () => empty(t('No clients found')),
    })];
}

const metricList = view => list(view, {
    load: choices => view.ask('clients/metrics', choices),
    columns: [
        column(t('Client ID'), row => [row.clientId, h('small', row.instanceId)], 'wrap'),
        column(t('Name'), row => [h('code', row.name), h('small', row.labels.join(', '))], 'wrap'),
        figure(t('Value'), 'value', value => value?.toLocaleString(language)),
    ],
    none: () => empty(t('No client sends metrics to this broker'), t('Clients send their own metrics when a subscription asks for them.')),
});

function subscriptionList(view) {
    const changeOf = (name, values) => ({
        type: 'ClientMetrics', name, configs: ['metrics', 'interval.ms', 'match'].map(key => ({ name: key, value: values[key] || null })),
    });
    const subscribe = add => openForm({
        title: t('Subscribe'),
        content: [
            field(t('Name'), input('name', { required: true })),
            field(t('Metrics'), input('metrics', { required: true, value: '*' }), t('Prefixes of names, separated by commas; * for all.')),
            field(`${t('Interval')} (ms)`, input('interval.ms', { type: 'number', required: true, value: 30_000 })),
            field(t('Applies to'), input('match', { placeholder: 'client_id=billing-.*' }), t('Leave it empty for all clients.')),
        ],
        action: t('Save'),
        submit: values => add({ ...changeOf(values.name.trim(), values), isNew: true }),
    });
    const exists = () => t('A subscription with this name exists, and would be replaced.');
    return list(view, {
        load: choices => view.ask('subscriptions', choices),
        tools: mayChange('AlterConfigs') && button(t('Subscribe'), () => subscribe(confirming(view, 'configs/set', exists)), 'primary'),
        columns: [
            column(t('Name'), 'name', 'wrap'),
            column(t('Metrics'), row => row.configs?.metrics, 'wrap'),
            column(t('Applies to'), row => row.configs?.match || '*', 'wrap'),
            column(t('Interval'), row => duration(row.configs?.['interval.ms']), 'number'),
            mayChange('AlterConfigs') && actions(row => row.name, row =>
                removeButton(t('Remove {0}?', row.name), '', () => view.change('configs/set', changeOf(row.name, {})))),
        ],
        none: () => empty(t('No subscriptions'), t('Clients send their own metrics when a subscription asks for them.')),
    });
}
