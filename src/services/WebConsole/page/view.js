// The life of one page: its calls and timers end when the user leaves it.
import { call } from './api.js';
import { otherConsoles } from './consoles.js';
import { patch } from './dom.js';
import { t } from './texts.js';

const refreshMs = 4000;

// A change reaches the other brokers a moment after its response.
export const settleMs = 600;

// A node that hangs or has vanished fails no request, so only the time shows it. A busy node responds much sooner.
const patienceMs = 15_000;

const showTrouble = (...content) => patch(document.getElementById('trouble'), content);

/** Makes a change. The page that is open a moment later is refreshed, also after a failure, which may have done a part. */
export const change = (name, parameters) => call(name, parameters)
    .catch(error => {
        // The form for sending has its own words for this.
        if (!error.isRefusal && name !== 'records/send') error.message += ` ${t('The change may still take effect.')}`;
        throw error;
    })
    .finally(() => setTimeout(() => dispatchEvent(new Event('clusterchanged')), settleMs));

export class View {
    #end = new AbortController();
    #loads = [];

    constructor(query) {
        this.query = new URLSearchParams(query);
        addEventListener('clusterchanged', () => this.refresh(), { signal: this.signal });
    }

    get signal() {
        return this.#end.signal;
    }

    end() {
        this.#end.abort();
        showTrouble();
    }

    /** Waits for the content of the page, and refreshes it from then on. */
    async open(making) {
        const content = await this.#supervise(making);
        this.#keepFresh();
        return content;
    }

    ask(name, parameters) {
        return call(name, parameters, this.signal);
    }

    /** For a change after which the user stays on this page. */
    async change(name, parameters) {
        const response = await change(name, parameters);
        this.refresh();
        return response;
    }

    /** Loads something now, and again while the page is looked at. */
    async watch(load) {
        const first = await load();
        this.repeat(load);
        return first;
    }

    /** Loads something with each refresh. */
    repeat(load) {
        this.#loads.push(load);
    }

    /** Runs something at the time of the next refresh, unless the user has left the page by then. */
    async later(action) {
        await rest(refreshMs);
        if (!this.signal.aborted) action();
    }

    async refresh() {
        await this.#supervise(Promise.all(this.#loads.map(load => load()))).catch(error => this.#warn(error.message, error.status < 500));
    }

    /** The choices of these names in the address. A link may have others, which a call would refuse. */
    choices(...names) {
        return Object.fromEntries(this.query.entries().filter(([name]) => names.includes(name)));
    }

    /** Keeps choices in the address, for links, bookmarks and the way back. */
    remember(choices) {
        if (this.signal.aborted) return;
        for (const [name, value] of Object.entries(choices)) {
            if (value) this.query.set(name, value);
            else this.query.delete(name);
        }
        history.replaceState(null, '', location.hash.split('?')[0] + (this.query.size ? `?${this.query}` : ''));
    }

    /** Shows the banner while something takes too long, and removes it when that has succeeded. */
    async #supervise(loading) {
        const timer = setTimeout(() => this.#warn(t('The broker does not respond.')), patienceMs);
        const result = await loading.finally(() => clearTimeout(timer));
        if (!this.signal.aborted) showTrouble();
        return result;
    }

    #warn(problem, isNodeWell = false) {
        if (!this.signal.aborted) showTrouble(`${problem} ${t('What you see may be out of date.')}`, !isNodeWell && otherConsoles());
    }

    async #keepFresh() {
        for (await rest(refreshMs); !this.signal.aborted; await rest(refreshMs)) await this.refresh();
    }
}

/** Waits, and then for as long as nobody looks. */
export async function rest(ms) {
    await new Promise(done => setTimeout(done, ms));
    if (document.hidden) await new Promise(done => document.addEventListener('visibilitychange', done, { once: true }));
}
