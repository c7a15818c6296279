// Copies one message or all matches of a search to another topic: first a count, then exactly what was counted.
import { address, button, fill, h, notice, patch, toast } from './dom.js';
import { number, time, zone } from './format.js';
import { closeButton, field, input, openDialog, openForm, previewArea, select, showControl } from './forms.js';
import { partitionerOptions, undecided } from './partitioners.js';
import { Pass } from './pass.js';
import { isFinal, Replay } from './replaying.js';
import { t } from './texts.js';

export const replayOne = (view, topic, { partition, offset }) =>
    replay(view, { topic: topic.name, topicId: topic.topicId, cursor: [{ partition, start: offset, end: offset + 1 }] });

export function replay(view, question) {
    const unfinished = Replay.from(question.topic);
    if (unfinished) showReplay(unfinished);
    else prepare(view, question);
}

export function unfinishedReplay(topic) {
    const job = Replay.from(topic);
    return job && notice('warn', h('strong', t('A replay is not finished.')), ' ', resultOf(job.state), ' ',
        button(t('Show it'), () => showReplay(job), 'quiet.accent'));
}

function searchOf({ topic, cursor, text, where, from, at, until, partition, unevaluated }) {
    const conditions = [
        cursor && t('Partition {0}, offset {1}', cursor[0].partition, cursor[0].start),
        partition && `${t('Partition')} ${partition}`,
        from === 'offset' && `${t('Offset')} ≥ ${at}`,
        from === 'time' && `${t('Time')} ≥ ${time(Number(at))} (${zone()})`,
        until && `${t('Time')} ≤ ${time(Number(until))} (${zone()})`,
        text && `“${text}”`,
        where,
        unevaluated && t('These messages could not be evaluated.'),
    ].filter(Boolean);
    return t('From {0}: {1}', topic, conditions.join(', ') || t('all messages'));
}

function prepare(view, question) {
    const target = input('target', { required: true });
    const partitioner = select('partitioner', []);
    const preview = previewArea();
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
        if (pass === counting && pass.isDone) preview.focus();
    }

    const dialog = openForm({
        title: t('Replay'),
        content: [
            h('p', searchOf(question)),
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
            const { ranges, topicId, targetId, stepMax, sameRefusal } = counting.first;
            if (values.partitioner === 'Same' && sameRefusal) throw new Error(sameRefusal);
            const parameters = { ...counting.parameters, partitioner: values.partitioner, cursor: ranges, topicId, targetId };
            const job = new Replay({ parameters, search: searchOf(question), count, stepMax });
            run(job, showReplay(job));
            return true;
        },
    });
    target.oninput = forget;
    dialog.addEventListener('close', forget);
    view.signal.addEventListener('abort', forget);
    show();
}

const resultOf = ({ copied, count, parameters }) =>
    t('Copied {0} of {1} messages to {2}.', number(copied), number(count), parameters.target);

const doubtsOf = ({ state: { copied, skipped, unanswered, uncertain, doubled, wasForgotten, count, isDone }, nextStepMax }) => [
    unanswered > 0 && t('The response to the last step was lost, so up to {0} more may have been copied. Continue to find out.',
        number(nextStepMax)),
    uncertain > 0 && t('Up to {0} more may have been copied. If you continue, those are copied twice.', number(uncertain)),
    doubled > 0 && t('Up to {0} messages may have been copied twice.', number(doubled)),
    wasForgotten
        && t('The broker had forgotten this replay, as after a restart. If another tab continued it too, messages were copied twice.'),
    skipped > 0 && t('Messages skipped: {0}.', number(skipped)),
    isDone && copied + skipped < count && t('The others are no longer in the topic, or no longer match.'),
].filter(Boolean);

async function run(job, dialog) {
    await job.goOn();
    if (!dialog.open) toast([resultOf(job.state), ...doubtsOf(job)].join(' '));
}

function showReplay(job) {
    const body = h('div.stack', { 'aria-live': 'polite' });
    const dialog = openDialog(t('Replay'), [h('p', job.state.search), body]);
    const show = () => patch(body, job.isRunning ? describeRunning(job) : describeEnded(job, dialog));
    addEventListener('replaychanged', show);
    dialog.addEventListener('close', () => {
        removeEventListener('replaychanged', show);
        job.stop();
    });
    show();
    return dialog;
}

const describeRunning = job => [
    h('p', h('progress', { max: job.state.count, value: job.state.copied, 'aria-label': t('Messages') }), ' ', resultOf(job.state)),
    h('div.row.actions', button(t('Stop'), () => job.stop())),
];

const messageLink = (topic, { partition, offset }) =>
    h('a', { href: address('t', topic, partition, offset), target: '_blank' }, t('Partition {0}, offset {1}', partition, offset));

const skippedList = ({ parameters, skipped, listed }) => listed.length > 0
    && h('ul.scroll', { 'aria-label': t('Skipped') }, listed.map(message => h('li', messageLink(parameters.topic, message))),
        skipped > listed.length && h('li', `+${number(skipped - listed.length)}`));

function describeEnded(job, dialog) {
    const { parameters: { topic, cursor }, refused, isDone } = job.state;
    const reached = cursor.map(({ partition, start }) => `${topic}-${partition}: ${start}`);
    const discard = () => {
        job.discard();
        dialog.close();
    };
    const skip = all => {
        job.skip(all);
        run(job, dialog);
    };
    return [
        notice(isDone ? 'good' : 'warn', resultOf(job.state)),
        job.error && h('p.notice.bad', { role: 'alert' }, job.error.message),
        refused && h('p', t('The target has refused this message:'), ' ', messageLink(topic, refused)),
        doubtsOf(job).map(text => notice('warn', text)),
        skippedList(job.state),
        !isDone && h('p.faint', t('Everything before these offsets is copied: {0}', reached.join(', '))),
        h('div.row.actions', closeButton(t('Close')), !isDone && [
            button(t('Discard the rest'), discard, 'bad'),
            refused && [button(t('Skip this message'), () => skip(false)), button(t('Skip all that are refused'), () => skip(true))],
            !isFinal(job.error) && button(t('Continue'), () => run(job, dialog), 'primary'),
        ]),
    ];
}
