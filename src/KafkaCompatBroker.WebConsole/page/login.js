import { call, forgetSession, session } from './api.js';
import { h, notice } from './dom.js';
import { field, form, input } from './forms.js';
import { t } from './texts.js';

export default function logInPage() {
    const { takesPasswords, takesTokens } = session;
    const content = [
        h('img', { src: 'icon.svg', alt: '', width: 40, height: 40 }),
        h('div', h('h1', t('Log in')), h('p.faint', t('Use the same credentials as your Kafka clients.'))),
        !isSecureContext && notice('warn', t('This connection is not encrypted: others on the network can read your password.')),
        takesPasswords && [
            field(t('User'), input('user', { required: !takesTokens, autocomplete: 'username', autofocus: true })),
            field(t('Password'), input('password', { required: !takesTokens, autocomplete: 'current-password', type: 'password' })),
        ],
        takesTokens && field(t('OAuth access token'), input('token', { required: !takesPasswords, type: 'password' })),
    ];
    return h('div.card.entry', form(content, h('button.primary', t('Log in')), values => call('login', values).then(forgetSession)));
}
