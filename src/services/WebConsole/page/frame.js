// The bar above every page.
import { call, forgetSession, hasLogIn, may, session } from './api.js';
import { address, badge, button, h, notice, patch, tabs, toast } from './dom.js';
import { localZone } from './format.js';
import { closeButton, field, openDialog, openForm, select } from './forms.js';
import { prefer, preferences } from './preferences.js';
import { language, languages, t } from './texts.js';

document.documentElement.dataset.theme = preferences.theme;

export function showFrame(current) {
    const sections = {
        '': t('Overview'),
        topics: t('Topics'),
        ...session.registry && may('Read', session.registry) && { schemas: t('Schemas') },
        groups: t('Groups'),
        ...session.user && may('Describe') && { security: t('Security'), clients: t('Clients'), nodes: t('Nodes') },
    };
    patch(document.getElementById('frame'), session.user && [
        h('span.row.brand', h('img', { src: 'icon.svg', alt: '', width: 26, height: 26 }), h('span.minor', t('Broker console'))),
        tabs(t('Broker console'), Object.entries(sections).map(([name, text]) => [text, address(name), name === current]), 'grow'),
        !session.mayChange && button(badge(t('Read-only'), 'warn'), explainReadOnly, 'quiet'),
        button(t('Preferences'), editPreferences, 'quiet.faint'),
        session.isKnown && button(badge(session.user, 'accent'), showUser, 'quiet'),
        hasLogIn() && button(t('Log out'), logOut, 'quiet.faint'),
    ]);
}

const logOut = () => call('logout').then(forgetSession, error => toast(error.message));

const showUser = () => call('session').then(({ user, groups, groupsProblem }) => !user ? forgetSession() : openDialog(`User:${user}`, [
    groups.length === 0 ? h('p', t('You are in no group.')) : h('ul', groups.map(name => h('li', h('code', `Group:${name}`)))),
    groupsProblem && notice('warn', `The token ${groupsProblem}.`),
    h('div.row.actions', closeButton(t('Close'))),
]), error => toast(error.message));

const explainReadOnly = () => openDialog(t('Read-only'), [
    h('p', t('Without a login, changes are possible only on the broker’s own machine; with console.mode=read, nowhere.')),
    h('p', t('To allow them from here, start the broker with this property or variable:')),
    h('pre', 'console.mode=full\nKAFKA_CONSOLE_MODE=full'),
    h('div.row.actions', closeButton(t('Close'))),
]);

const editPreferences = () => openForm({
    title: t('Preferences'),
    content: [
        field(t('Theme'), select('theme', [['system', t('System')], ['light', t('Light')], ['dark', t('Dark')]], preferences.theme)),
        field(t('Time zone'), select('zone', [['local', `${t('System')} (${localZone()})`], ['utc', 'UTC']], preferences.zone)),
        field(t('Language'), select('language', Object.entries(languages), language)),
    ],
    action: t('Save'),
    submit(values) {
        prefer(values);
        location.reload();
    },
});
