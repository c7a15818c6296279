// Copies one message or all matches of a search to another topic: first a count, then exactly what was counted.
import { button, fill, h, notice, patch, toast } from './dom.js';
import { number } from './format.js';
import { closeButton, field, input, openDialog, openForm, select, showControl } from './forms.js';
import { partitionerOptions, undecided } from './partitioners.js';
import { Pass } from './pass.js';
import { t } from './texts.js';

export const replayOne = (view, topic, { partition, offset }) =>
    replay(view, { topic, cursor: [{ partition, start: offset, end: offset + 1 }] });

export function replay(view, question) {
    const target = input('target', { required: true });
    const partitioner = select('partitioner', []);
    const preview = h('div.stack', { 'aria-live': 'polite' });
    const action = h('span');
    let counting, count, isHashed;

    function show() {
        patch(preview, counting && [
            counting.isDone ? notice('accent', t('Messages to copy: {0}.', number(count)))
            : counting.progress(t('Counting: {0}', number(count))),
            counting.remarks(),
        ]);
        fill(action, counting?.isDone && count > 0 ? t('Replay') : t('Count'));
        showControl(partitioner, Boolean(counting?.isDone && isHashed));
    }

    function forget() {
        counting?.stop();
        counting = null;
        show();
    }

    async function countFor(name) {
        const sample = await view.ask('records/sample', { topic: name });
        if (name !== target.value.trim() || !dialog.open) return;
        fill(partitioner, partitionerOptions(sample), h('option', { value: 'Same' }, t('Same partition number')));
        [count, isHashed] = [0, false];
        const pass = counting = new Pass('records/count', { ...question, target: name }, step => {
            if (pass !== counting) return;
            count += step.count;
            isHashed ||= step.hasKeys && sample.partitions > 1;
        }, show);
        await pass.goOn();
    }

    const dialog = openForm({
        title: t('Replay'),
        content: [
            field(t('To topic'), target,
                t('Only committed messages are copied, with their keys, values and headers, and with new timestamps.')),
            preview, field(t('Partitioner'), partitioner),
        ],
        action,
        async submit(values) {
            if (!counting?.isDone || count === 0) {
                await countFor(values.target.trim());
                return false;
            }
            if (values.partitioner === '') throw undecided(t('Partitioner'));
            const { ranges, topicId } = counting.first;
            copy(view, { ...counting.parameters, partitioner: values.partitioner, cursor: ranges, topicId }, count);
            return true;
        },
    });
    target.oninput = forget;
    dialog.addEventListener('close', forget);
    view.signal.addEventListener('abort', forget);
    // The second half of a double click on "Count" is no consent.
    action.parentElement.onclick = event => event.detail < 2;
    show();
}

function copy(view, parameters, count) {
    const body = h('div.stack', { 'aria-live': 'polite' });
    const dialog = openDialog(t('Replay'), body);
    let copied = 0, uncertain = 0, isPartial = false;
    const pass = new Pass('records/replay', parameters, step => {
        copied += step.copied;
        uncertain += step.uncertain;
        isPartial = Boolean(step.problem);
        if (isPartial) throw new Error(step.problem);
    }, show);

    function show() {
        const result = t('Copied {0} of {1} messages to {2}.', number(copied), number(count), parameters.target);
        const hasEnded = !pass.isRunning, isLost = pass.error && !pass.error.isRefusal && !isPartial;
        const reached = pass.cursor.map(({ partition, start }) => `${parameters.topic}-${partition}: ${start}`);
        const doubts = [
            uncertain > 0 && t('Up to {0} more may have been copied.', number(uncertain)),
            isLost && t('The last step got no response, and may have copied more. The log of the broker has its count.'),
            pass.isDone && copied < count && t('The others are no longer in the topic, or no longer match.'),
        ].filter(Boolean);
        patch(body,
            hasEnded ? notice(pass.isDone ? 'good' : 'warn', result) : pass.progress(result),
            pass.remarks(), doubts.map(text => notice('warn', text)),
            hasEnded && !pass.isDone && h('p.faint', t('Everything before these offsets is copied: {0}', reached.join(', '))),
            h('div.row.actions', !hasEnded ? button(t('Stop'), () => pass.stop()) : [
                closeButton(t('Close')),
                // After a step that has written a part, going on would write that part twice.
                !pass.isDone && !isPartial && !isLost && button(t('Continue'), event => event.detail < 2 && pass.goOn(), 'primary'),
            ]));
        if (hasEnded && !dialog.open) toast([result, ...doubts].join(' '));
    }

    dialog.addEventListener('close', () => pass.stop());
    view.signal.addEventListener('abort', () => pass.stop());
    pass.goOn();
}
