import { call, forgetSession, session } from './api.js';
import { button, fill, h, notice } from './dom.js';
import { field, form, input } from './forms.js';
import { t } from './texts.js';

function signOnButton() {
    const failure = h('div', { role: 'alert' });
    const target = location.hash.startsWith('#/') ? location.hash : '#/';
    // The browser would not bring the cookie of the attempt back to another address.
    if (new URL('.', location).href !== new URL(session.signOnAt).href) {
        return h('a', { href: session.signOnAt + target }, t('Single sign-on is at {0}', session.signOnAt));
    }
    const begin = () => call('sign-on', { target })
        .then(({ address }) => location.assign(address), error => fill(failure, notice('bad', error.message)));
    return [button(t('Log in with single sign-on'), begin, 'primary', { autofocus: true }), failure];
}

export default function logInPage() {
    const { takesPasswords, takesTokens } = session;
    const content = [
        h('img', { src: 'icon.svg', alt: '', width: 40, height: 40 }),
        h('div', h('h1', t('Log in')), h('p.faint', t('Use the same credentials as your Kafka clients.'))),
        !isSecureContext && notice('warn', t('This connection is not encrypted: others on the network can read your password.')),
        session.signOnAt && signOnButton(),
        takesPasswords && [
            field(t('User'), input('user', { required: !takesTokens, autocomplete: 'username', autofocus: true })),
            field(t('Password'), input('password', { required: !takesTokens, autocomplete: 'current-password', type: 'password' })),
        ],
        takesTokens && field(t('OAuth access token'), input('token', { required: !takesPasswords, type: 'password' })),
    ];
    const submit = h(session.signOnAt ? 'button' : 'button.primary', t('Log in'));
    return h('div.card.entry', form(content, submit, values => call('login', values).then(forgetSession)));
}
