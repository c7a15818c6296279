// The consoles of the other brokers, for when this one no longer responds.
import { session } from './api.js';
import { commas, h } from './dom.js';
import { t } from './texts.js';

let others = [];

const isLoopback = host => /^(localhost|127\..*|\[?::1\]?)$/.test(host);

/** Null for a broker without an HTTP listener, or with one that only its own machine reaches. */
function authorityOf({ address, httpListener }) {
    const [, bound, port] = /^(.*):(\d+)$/.exec(httpListener) ?? [];
    const advertised = address.replace(/:\d+$/, '');
    if (!port || (isLoopback(bound) && !isLoopback(advertised))) return null;
    const host = /^(0\.0\.0\.0|\[?::\]?|)$/.test(bound) ? advertised : bound;
    return /^[^[].*:/.test(host) ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Takes the brokers of the overview. */
export function noteConsoles(brokers) {
    const own = brokers.filter(broker => broker.id === session.node).map(authorityOf);
    others = brokers.filter(broker => broker.state === 'running').map(broker => ({ id: broker.id, authority: authorityOf(broker) }))
        .filter(({ authority }) => authority && !own.includes(authority));
}

export const otherConsoles = () => others.length > 0 && [' ', t('Try the console of another broker:'), ' ', commas(others.map(
    ({ id, authority }) => h('a', { href: `${location.protocol}//${authority}/console/${location.hash}` }, t('Broker {0}', id))))];
