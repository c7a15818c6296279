// A replay, step by step. The tab stores how far it has come, so that it can be continued after a failure or a reload. The steps are
// numbered, so the broker runs each only once, also if its response is lost or the tab is duplicated.
import { call, session } from './api.js';

const unfinished = new Map();

// The tab's storage is small.
const listedMax = 1000;

const keyOf = topic => JSON.stringify(['kafka-console-replay', session.cluster, session.user, topic]);

function withStorage(use) {
    try {
        return use(sessionStorage);
    } catch {
        // Without storage, a replay lasts until the page is reloaded.
        return null;
    }
}

// crypto.randomUUID exists only with HTTPS and on localhost.
const newId = () => crypto.getRandomValues(new Uint32Array(4)).join('-');

// The replay would stop.
addEventListener('beforeunload', event => {
    if (unfinished.values().some(job => job.isRunning)) event.preventDefault();
});

/** Another tab has taken over, or one of the topics has been replaced. */
export const isFinal = error => error?.status === 409;

export class Replay {
    error = null;
    isRunning = false;
    #isStopping = false;
    #key;

    /**
     * The state has the parameters of the next step, the search in words, the count, and the most that one step copies. Messages
     * are uncertain if the last step may have copied them, and doubled once the replay has been continued over them. The first
     * of the skipped ones are listed. The requests for the next step that got no response are counted as unanswered.
     */
    constructor(state) {
        this.state = {
            replayId: newId(), step: 1, unanswered: 0, wasForgotten: false,
            copied: 0, skipped: 0, listed: [], uncertain: 0, doubled: 0, refused: null, isDone: false, ...state,
        };
        this.#key = keyOf(state.parameters.topic);
        unfinished.set(this.#key, this);
    }

    /** The replay from a topic that is neither done nor discarded, if there is one. */
    static from(topic) {
        const stored = !unfinished.has(keyOf(topic)) && withStorage(storage => JSON.parse(storage.getItem(keyOf(topic))));
        return stored ? new Replay(stored) : unfinished.get(keyOf(topic));
    }

    /** The most that one run of the next step copies. */
    get nextStepMax() {
        const { count, stepMax, copied, skipped } = this.state;
        return Math.min(stepMax, count - copied - skipped);
    }

    async goOn() {
        if (this.isRunning) return;
        this.error = null;
        this.#isStopping = false;
        this.isRunning = true;
        while (!this.error && !this.#isStopping && !this.state.isDone) await this.#step().catch(error => this.error = error);
        this.isRunning = false;
        if (this.state.isDone) this.discard();
        else this.#update({});
    }

    /** The step that runs is finished first, so that the counts are exact. */
    stop() {
        this.#isStopping = true;
    }

    /** Leaves out the message that the target has refused, and perhaps all that it will refuse. */
    skip(skipsRefused) {
        const { parameters, refused } = this.state;
        const passed = [...parameters.passed ?? [], refused];
        this.#update({ parameters: { ...parameters, passed, skipsRefused }, refused: null, ...this.#withSkipped([refused]) });
    }

    #withSkipped(messages) {
        const { skipped, listed } = this.state;
        return { skipped: skipped + messages.length, listed: [...listed, ...messages].slice(0, listedMax) };
    }

    discard() {
        unfinished.delete(this.#key);
        withStorage(storage => storage.removeItem(this.#key));
        dispatchEvent(new Event('replaychanged'));
    }

    #update(changes) {
        Object.assign(this.state, changes);
        withStorage(storage => storage.setItem(this.#key, JSON.stringify(this.state)));
        dispatchEvent(new Event('replaychanged'));
    }

    async #step() {
        const { parameters, replayId, step: number, unanswered, wasForgotten, copied, uncertain, doubled } = this.state;
        // Until its response is here, the request counts as unanswered. That is what a reload finds.
        this.#update({ unanswered: unanswered + 1, refused: null });
        const step = await call('records/replay', { ...parameters, replayId, step: number }).catch(error => {
            if (error.isRefusal) this.#update({ unanswered: isFinal(error) ? 0 : unanswered, refused: error.details?.refused });
            throw error;
        });
        // A broker that has restarted cannot tell whether an unanswered request has copied the same messages.
        const unknownRuns = step.followsKnownStep ? 0 : Math.max(0, unanswered - Number(step.isRepeated));
        this.#update({
            step: number + 1,
            unanswered: 0,
            wasForgotten: wasForgotten || (number > 1 && !step.followsKnownStep),
            doubled: doubled + uncertain + unknownRuns * this.nextStepMax,
            parameters: { ...parameters, cursor: step.cursor, ...step.resume },
            copied: copied + step.copied,
            uncertain: step.uncertain,
            refused: step.refused,
            isDone: !step.resume && step.left === 0,
            ...this.#withSkipped(step.skipped ?? []),
        });
        if (step.problem) throw new Error(step.problem);
    }
}
