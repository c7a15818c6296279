// One pass through a topic, step by step: the broker keeps nothing between them.
import { call } from './api.js';
import { rest } from './view.js';

const pageSize = 50;
const liveRecordsMax = 300;
const liveIntervalMs = 700;

export class Reading {
    records = [];
    unavailable = [];
    isRunning = false;
    hasSkipped = false;
    hasGaps = false;
    error = null;

    /** Offsets to go through: all of them, and those that are left. */
    total;
    left;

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
            this.hasSkipped ||= step.hasSkipped;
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
