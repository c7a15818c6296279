import { mayChange, session } from './api.js';
import { badge, button, empty, fill, h, notice } from './dom.js';
import { askAgain, columns, confirming, field, input, openForm, select, trimmed } from './forms.js';
import { actions, column, list } from './table.js';
import { t } from './texts.js';

const types = ['Topic', 'Group', 'Cluster', 'TransactionalId', 'DelegationToken', 'User'];
const operations = [
    'Read', 'Write', 'Describe', 'Create', 'Delete', 'Alter', 'DescribeConfigs', 'AlterConfigs', 'ClusterAction', 'IdempotentWrite',
    'CreateTokens', 'DescribeTokens', 'TwoPhaseCommit',
];

const words = acl => `${acl.permission} ${acl.principal} ${acl.operation} ${acl.type} ${acl.name} (${acl.pattern}, ${acl.host})`;

const withPrincipal = values => ({ ...values, principal: values.principal.includes(':') ? values.principal : `User:${values.principal}` });

export async function aclList(view) {
    if (!session.hasAuthorizer) {
        return h('section.card', empty(t('ACLs are off'), t('Every client may do everything. This property turns them on:'),
            h('pre', 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer')));
    }
    return list(view, {
        load: choices => view.ask('acls', choices),
        tools: [button(t('Check access'), () => check(view)), mayChange('Alter') && button(t('Add ACL'), () => add(view), 'primary')],
        columns: [
            column(t('Principal'), 'principal', 'wrap'),
            column(t('Permission'), acl => badge(acl.permission, acl.permission === 'Allow' ? 'good' : 'bad')),
            column(t('Operation'), 'operation'),
            column(t('Type'), 'type'),
            column(t('Name'), acl => [h('code', acl.name), ' ', acl.pattern === 'Prefixed' && badge(acl.pattern)], 'wrap'),
            column(t('Host'), 'host'),
            mayChange('Alter') && actions(acl => acl, acl => button(t('Remove'), () => remove(view, acl), 'quiet.bad')),
        ],
        none: () => empty(t('No ACLs yet')),
    });
}

function accessFields(choices) {
    const name = input('name', { required: true });
    const onchange = event => {
        if (event.target.value === 'Cluster') name.value = 'kafka-cluster';
    };
    return [
        columns(
            field(t('Principal'), input('principal', { required: true, placeholder: 'User:alice' })),
            field(t('Operation'), select('operation', choices))),
        columns(field(t('Type'), select('type', types, 'Topic', { onchange })), field(t('Name'), name)),
    ];
}

function remove(view, acl) {
    const send = confirming(view, 'acls/delete');
    const title = t('Remove {0}?', 'ACL');
    openForm({ title, content: h('p', words(acl)), action: t('Remove'), isDangerous: true, submit: () => send(acl) });
}

function add(view) {
    const send = confirming(view, 'acls/create');
    const dialog = openForm({
        title: t('Add ACL'),
        content: [accessFields([...operations, 'All']), columns(
            field(t('Permission'), select('permission', ['Allow', 'Deny'])),
            field(t('Pattern'), select('pattern', ['Literal', 'Prefixed'])),
            field(t('Host'), input('host', { required: true, value: '*' })))],
        action: t('Save'),
        async submit(values) {
            const acl = withPrincipal(trimmed(values));
            const [, prefix] = /^(.+)\*$/.exec(acl.name) ?? [];
            if (!prefix) return send(acl);
            dialog.querySelector('[name=name]').value = prefix;
            dialog.querySelector('[name=pattern]').value = 'Prefixed';
            throw askAgain(t('Do you mean all names that begin with “{0}”? The form now says so. Save it again to confirm.', prefix));
        },
    });
}

function check(view) {
    const reasons = {
        SuperUser: t('This is a super user.'),
        DefaultAllow: t('No ACL names this resource, and allow.everyone.if.no.acl.found is set.'),
        DefaultDeny: t('No ACL allows it.'),
    };
    const verdict = h('div', { role: 'status' });
    const dialog = openForm({
        title: t('Check access'),
        content: [
            accessFields(operations),
            field(t('Host'), input('host', { placeholder: '*' })),
            session.takesTokens && field(t('Groups in the token, separated by commas'), input('groups')),
            verdict,
        ],
        action: t('Check'),
        async submit(values) {
            const { isAllowed, rule, acl, exceptions } = await view.ask('acls/check', withPrincipal(trimmed(values)));
            const [tone, result] = exceptions.length > 0 ? ['warn', t('It depends on the host.')]
                : isAllowed ? ['good', t('Allowed.')] : ['bad', t('Denied.')];
            fill(verdict, notice(tone, h('strong', result), ' ',
                exceptions.length > 0 && [exceptions.map(other => `ACL: ${words(other)}. `), t('For other hosts:'), ' '],
                acl ? `ACL: ${words(acl)}` : reasons[rule]));
            return false;
        },
    });
    dialog.oninput = () => fill(verdict);
}
