// Goes through all matches of a search, step by step, for an export or the count of a replay. The broker keeps nothing between the steps.
import { call } from './api.js';
import { h, notice } from './dom.js';
import { number } from './format.js';
import { unevaluatedText } from './reading.js';
import { t } from './texts.js';

export class Pass {
    /** The first step, whose ranges end where the logs ended then. */
    first;
    cursor;
    left;
    unevaluated = 0;
    doubt = null;
    error = null;
    isRunning = false;
    isStopping = false;

    /** take gets each step, and may throw to end the pass; onChange is called after that. */
    constructor(name, parameters, take, onChange) {
        Object.assign(this, { name, parameters, take, onChange, cursor: parameters.cursor });
    }

    get isDone() {
        return this.left === 0 && !this.error;
    }

    async goOn() {
        if (this.isRunning) return;
        Object.assign(this, { isRunning: true, isStopping: false, error: null });
        this.onChange();
        while (this.isRunning) {
            await this.#step().catch(error => this.error = error);
            this.isRunning = !this.error && !this.isStopping && !this.isDone;
            this.onChange();
        }
    }

    /** The step that runs is finished first, so that the counts are exact. */
    stop() {
        this.isStopping = true;
    }

    progress(text) {
        const max = this.first?.total || 1;
        return h('p', h('progress', { max, value: this.first ? max - this.left : 0, 'aria-label': t('Messages') }), ' ', text);
    }

    remarks() {
        return [
            this.error && h('p.notice.bad', { role: 'alert' }, this.error.message),
            this.unevaluated > 0 && notice('warn', unevaluatedText(this.unevaluated, this.doubt)),
            this.first?.unstable > 0 && notice('warn',
                t('Offsets that are left out, because they follow an open transaction: {0}.', number(this.first.unstable))),
        ];
    }

    async #step() {
        const step = await call(this.name, { topicId: this.first?.topicId, ...this.parameters, cursor: this.cursor });
        this.take(step);
        this.first ??= step;
        this.cursor = step.cursor;
        this.left = step.left;
        this.unevaluated += step.unevaluated;
        this.doubt ??= step.doubt;
    }
}
