// One pass through a topic, step by step: the broker keeps nothing between them.
import { call } from './api.js';
import { number } from './format.js';
import { t } from './texts.js';
import { rest } from './view.js';

const pageSize = 50;
const liveRecordsMax = 300;
const liveIntervalMs = 700;

export const unevaluatedText = (count, doubt) => `${t('Messages that could not be evaluated: {0}.', number(count))} ${doubt}`;

export class Reading {
    records = [];
    unavailable = [];
    isRunning = false;
    hasGaps = false;
    error = null;

    /** Offsets to go through: all of them, and those that are left. */
    total;
    left;

    /** How many records could not be decoded or compared, and why the first could not. */
    unevaluated = 0;
    doubt = null;

    #cursor;
    #run;

    /** The question is { topic, from, at, partition, text }; onChange is called after each step. */
    constructor(question, onChange) {
        this.question = question;
        this.isLive = question.from === 'live';
        this.onChange = onChange;
    }

    /** Until another page is full; a live one until it is stopped. */
    async goOn() {
        const { signal } = this.#run = new AbortController();
        const wanted = this.records.length + pageSize;
        this.isRunning = true;
        this.onChange();
        while (!signal.aborted) {
            await this.#step(signal);
            if (signal.aborted) return;
            if (this.isLive ? this.error?.status < 500 : this.error || this.left === 0 || this.records.length >= wanted) this.stop();
            else this.onChange();
            if (this.isLive) await rest(liveIntervalMs);
        }
    }

    stop() {
        this.#run.abort();
        this.isRunning = false;
        this.onChange();
    }

    async #step(signal) {
        try {
            const step = await call('records', { ...this.question, cursor: this.#cursor }, signal);
            this.records = this.isLive ? [...step.records, ...this.records].slice(0, liveRecordsMax) : [...this.records, ...step.records];
            this.hasGaps ||= this.isLive && this.#cursor !== undefined && step.left > 0;
            this.unevaluated += step.unevaluated;
            this.doubt ??= step.doubt;
            this.total ??= step.total;
            this.left = step.left;
            this.unavailable = step.unavailable;
            this.#cursor = step.cursor;
            this.error = null;
        } catch (error) {
            if (!signal.aborted) this.error = error;
        }
    }
}
