// The life of one page: its calls and timers end when the user leaves it.
import { call } from './api.js';
import { patch } from './dom.js';
import { t } from './texts.js';

const refreshMs = 4000;

// A change reaches the other brokers a moment after its response.
const settleMs = 600;

// A node that hangs or has vanished fails no request, so only the time shows it. A busy node responds much sooner.
const patienceMs = 15_000;

const showTrouble = text => patch(document.getElementById('trouble'), text);

export class View {
    #end = new AbortController();
    #loads = [];

    constructor(query) {
        this.query = new URLSearchParams(query);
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

    async change(name, parameters) {
        const response = await call(name, parameters);
        this.refresh();
        setTimeout(() => this.refresh(), settleMs);
        return response;
    }

    /** Loads something now, and again while the page is looked at. */
    async watch(load) {
        const first = await load();
        this.#loads.push(load);
        return first;
    }

    /** Runs something at the time of the next refresh, unless the user has left the page by then. */
    async later(action) {
        await rest(refreshMs);
        if (!this.signal.aborted) action();
    }

    async refresh() {
        await this.#supervise(Promise.all(this.#loads.map(load => load()))).catch(error => this.#warn(error.message));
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

    #warn(problem) {
        if (!this.signal.aborted) showTrouble(`${problem} ${t('What you see may be out of date.')}`);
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
