// Users, ACLs and quotas: #/security/TAB.
import { aclList } from './acls.js';
import { may, mayChange } from './api.js';
import { button, empty, h, heading } from './dom.js';
import { number, size } from './format.js';
import { checkbox, closeButton, columns, confirming, field, input, openDialog, openForm, removeButton, select, trimmed } from './forms.js';
import { actions, column, figure, list, tabbed } from './table.js';
import { t } from './texts.js';

const defaultName = '<default>';

export default async function securityPage(view, tab) {
    const parts = [['users', t('Users'), userList], ['acls', 'ACLs', aclList]];
    if (may('DescribeConfigs') || tab === 'quotas') parts.push(['quotas', t('Quotas'), quotaList]);
    return [heading(t('Security')), await tabbed(view, 'security', tab, parts)];
}

/** Warns of what a new password or a removal could not end. */
function showRemains(user, { lists = [], unavailableBrokers = [], unsupportedBrokers = [], tokensRemain }) {
    const command = `kafka-broker user disconnect ${user} --delete-tokens`;
    const warnings = [
        lists.length > 0
            && t('The files of the nodes still list {0} in {1}. Take the name out, and restart the nodes.', user, lists.join(', ')),
        unavailableBrokers.length > 0
            && t('These brokers did not respond, and may keep its connections: {0}. Later, run {1}',
                unavailableBrokers.join(', '), command),
        unsupportedBrokers.length > 0
            && t('These brokers cannot close its connections until they restart: {0}.', unsupportedBrokers.join(', ')),
        tokensRemain && t('Its delegation tokens may remain. Run {0}', command),
    ].filter(Boolean);
    if (warnings.length > 0) openDialog(user, [...warnings.map(text => h('p', text)), h('div.row.actions', closeButton(t('Close')))]);
}

function userList(view) {
    const password = () => field(t('Password'), input('password', { required: true, type: 'password', autocomplete: 'new-password' }));
    const add = () => openForm({
        title: t('Add user'),
        content: [
            field(t('User'), input('user', { required: true })),
            password(),
            field(t('Mechanism'), select('mechanism', ['SCRAM-SHA-512', 'SCRAM-SHA-256']),
                t('One that the listener has in sasl.enabled.mechanisms.')),
        ],
        action: t('Save'),
        submit: values => view.change('users/set', { ...values, user: values.user.trim(), isNew: true }),
    });
    const change = ({ user }) => openForm({
        title: t('Change password'),
        content: [
            h('p', t('The new password of {0} replaces the old one for every mechanism.', user)),
            password(),
            checkbox(t('Keep its open connections and delegation tokens'), { name: 'keepConnections', value: 'true' }),
        ],
        action: t('Save'),
        submit: async values => showRemains(user, await view.change('users/set', { ...values, user })),
    });
    const remove = ({ user }) => {
        const send = confirming(view, 'users/delete');
        openForm({
            title: t('Remove {0}?', user),
            content: h('p', t('This removes its passwords, permissions, group memberships, connections and delegation tokens.')),
            action: t('Remove'),
            isDangerous: true,
            submit: async () => showRemains(user, await send({ user })),
        });
    };
    return list(view, {
        load: choices => view.ask('users', choices),
        tools: mayChange('Alter') && button(t('Add user'), add, 'primary'),
        columns: [
            column(t('User'), 'user', 'wrap'),
            column(t('Mechanism'), 'mechanism'),
            figure(t('Iterations'), 'iterations', number, 'minor'),
            mayChange('Alter') && actions(row => [row.user, row.mechanism], row => [
                button(t('Change password'), () => change(row), 'quiet.accent'),
                button(t('Remove'), () => remove(row), 'quiet.bad'),
            ]),
        ],
        none: () => empty(t('No SCRAM users'), t('Users of other mechanisms are not kept in the cluster, so they are not listed.')),
    });
}

function quotaList(view) {
    const who = row => row.entity.map(part => `${part.type}=${part.name ?? defaultName}`).join(', ');
    return list(view, {
        load: choices => view.ask('quotas', choices),
        tools: mayChange('AlterConfigs') && button(t('Set quota'), () => setQuota(view), 'primary'),
        columns: [
            column(t('Applies to'), who, 'wrap'),
            column(t('Quota'), row => h('code', row.key)),
            column(t('Value'), row => row.key.endsWith('byte_rate') ? `${size(row.value)}/s` : row.value, 'number'),
            mayChange('AlterConfigs') && actions(row => [row.entity, row.key], row =>
                removeButton(t('Remove {0}?', row.key), who(row), () => view.change('quotas/set', { ...row, value: null }))),
        ],
        none: () => empty(t('No quotas'), t('Every client may use as much as it can get.')),
    });
}

function setQuota(view) {
    const keys = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', 'controller_mutation_rate', 'connection_creation_rate'];
    openForm({
        title: t('Set quota'),
        content: [
            columns(field(t('User'), input('user')), field(t('Client ID'), input('client-id')), field(t('Address'), input('ip'))),
            h('small', t('A user, a client ID, both, or an IP address. {0} stands for all without a quota of their own.', defaultName)),
            columns(
                field(t('Quota'), select('key', keys)),
                field(t('Value'), input('value', { type: 'number', step: 'any', min: 0, required: true }))),
        ],
        action: t('Save'),
        submit({ key, value, ...names }) {
            const entity = Object.entries(trimmed(names)).filter(([, name]) => name)
                .map(([type, name]) => ({ type, name: name === defaultName ? null : name }));
            return view.change('quotas/set', { entity, key, value });
        },
    });
}
