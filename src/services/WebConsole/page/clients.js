// Who is connected to this broker, and the metrics that clients push to it (KIP-714): #/clients/TAB.
import { mayChange, session } from './api.js';
import { badge, button, empty, h, heading } from './dom.js';
import { duration } from './format.js';
import { field, input, openForm, removeButton } from './forms.js';
import { actions, column, figure, list, tabbed } from './table.js';
import { language, t } from './texts.js';

export default async function clientsPage(view, tab) {
    return [heading(t('Clients'), t('Broker {0}', session.node)), await tabbed(view, 'clients', tab, [
        ['connections', t('Connections'), connectionList],
        ['metrics', t('Metrics'), metricList],
        ['subscriptions', t('Subscriptions'), subscriptionList],
    ])];
}

const connectionList = view => list(view, {
    load: choices => view.ask('clients', choices),
    columns: [
        column(t('Client ID'), row => [row.clientId, ' ', row.isThrottled && badge(t('Throttled'), 'warn')], 'wrap'),
        column(t('Software'), 'software', 'wrap'),
        column(t('User'), 'user', 'short'),
        column(t('Host'), 'host'),
        column(t('Listener'), 'listener'),
        figure(t('Connections'), 'connections'),
    ],
});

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
    const set = (name, values) => view.change('configs/set', {
        type: 'ClientMetrics', name, configs: ['metrics', 'interval.ms', 'match'].map(key => ({ name: key, value: values[key] || null })),
    });
    const subscribe = () => openForm({
        title: t('Subscribe'),
        content: [
            field(t('Name'), input('name', { required: true })),
            field(t('Metrics'), input('metrics', { required: true, value: '*' }), t('Prefixes of names, separated by commas; * for all.')),
            field(`${t('Interval')} (ms)`, input('interval.ms', { type: 'number', required: true, value: 30_000 })),
            field(t('Applies to'), input('match', { placeholder: 'client_id=billing-.*' }), t('Leave it empty for all clients.')),
        ],
        action: t('Save'),
        submit: values => set(values.name, values),
    });
    return list(view, {
        load: choices => view.ask('subscriptions', choices),
        tools: mayChange('AlterConfigs') && button(t('Subscribe'), subscribe, 'primary'),
        columns: [
            column(t('Name'), 'name', 'wrap'),
            column(t('Metrics'), row => row.configs?.metrics, 'wrap'),
            column(t('Applies to'), row => row.configs?.match || '*', 'wrap'),
            column(t('Interval'), row => duration(row.configs?.['interval.ms']), 'number'),
            mayChange('AlterConfigs') && actions(row => removeButton(t('Remove {0}?', row.name), '', () => set(row.name, {}))),
        ],
        none: () => empty(t('No subscriptions'), t('Clients send their own metrics when a subscription asks for them.')),
    });
}
