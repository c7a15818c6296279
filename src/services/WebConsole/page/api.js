// Calls of the broker, and who makes them.
import { t } from './texts.js';

/** The result of the call "session"; it has no user before a log-in. */
export let session = {};

export async function call(name, parameters = {}, signal = undefined) {
    const headers = { 'Content-Type': 'application/json', 'X-Kafka-Console': '1' };
    let response, result;
    try {
        response = await fetch(`api/${name}`, { method: 'POST', headers, body: JSON.stringify(parameters), signal });
        result = response.headers.get('Content-Type') === 'application/json' ? await response.json()
            : { error: `${t('The broker does not respond.')} (HTTP ${response.status})`, isUnanswered: true };
    } catch (cause) {
        throw new Error(t('The broker does not respond.'), { cause });
    }
    if (response.ok) return result;
    if (response.status === 401 && session.user) forgetSession();
    throw Object.assign(new Error(result.error), { status: response.status, isRefusal: !result.isUnanswered, details: result.details });
}

/** Kafka's own words for a missing permission name neither the user nor the way out. */
export const explain = error => error.status !== 403 || !session.isKnown ? error.message
    : `${error.message} ${t('An administrator can give {0} the permission with an ACL.', session.user)}`;

export async function loadSession() {
    session = await call('session');
}

/** After a log-in or its end: everything is shown anew. */
export function forgetSession() {
    session = {};
    dispatchEvent(new Event('sessionchange'));
}

export const hasLogIn = () => session.takesPasswords || session.takesTokens;

/** Whether the user may do something with a resource, the cluster if nothing else is given. */
export const may = (operation, resource = session) => resource.may.includes(operation);

/** Whether to offer a change. The broker decides again. */
export const mayChange = (operation, resource = session) => session.mayChange && may(operation, resource);
