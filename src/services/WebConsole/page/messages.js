// Browses, searches and follows the messages of a topic.
import { session } from './api.js';
import { shownText } from './bytes.js';
import { chooseColumns, pathsOf } from './columns.js';
import { hasDates, isZone, zoneOffsets } from './dates.js';
import { badge, button, empty, h, link, notice, patch, toast } from './dom.js';
import { exportButtons, saveButtons, wholeRecord } from './export.js';
import { ago, number, time, zone } from './format.js';
import { closeButton, input, openDialog, select, showControl, timeInput } from './forms.js';
import { Reading, unevaluatedText } from './reading.js';
import { recordDetails, transactionBadge } from './record.js';
import { replay, unfinishedReplay } from './replay.js';
import { column, table } from './table.js';
import { t } from './texts.js';

const previewLength = 200;
const leadLength = 30;

const isSearch = question => Boolean(question.text || question.where || question.until);

/** Dates without a zone mean the one in which the filter got its first. The address keeps it, so that a link finds the same anywhere. */
function questionOf(view, topic) {
    const where = view.query.get('where') ?? '';
    view.remember({ zone: hasDates(where) && (view.query.get('zone') ?? zone()) });
    const given = view.choices('zone', 'columns');
    return {
        ...view.choices('partition', 'from', 'at', 'until', 'text', 'where', 'unevaluated'),
        topic: topic.name,
        zoneOffsets: zoneOffsets(where, isZone(given.zone) ? given.zone : zone()),
        fields: pathsOf(given.columns).map(path => ({ path })),
    };
}

export function messageBrowser(view, topic) {
    const results = h('div');
    const bar = questionBar(view, topic, start);
    let reading;

    function start() {
        reading?.stop();
        reading = new Reading(questionOf(view, topic), () => patch(results, describe()));
        reading.goOn();
    }

    function open(listed, event) {
        if (event.ctrlKey || event.metaKey || event.shiftKey || (!event.target.closest('a') && String(getSelection()))) return;
        event.preventDefault();
        const title = t('Partition {0}, offset {1}', listed.partition, listed.offset);
        wholeRecord(view, topic.name, listed).then(
            record => openDialog(title, recordDetails(view, topic, record, closeButton(t('Close'))), 'wide'),
            error => toast(error.message));
    }

    // What was typed but not yet searched for counts too.
    function withQuestion(act) {
        if (bar.dataset.edited) bar.requestSubmit();
        if (!bar.dataset.edited) act(reading.question);
    }

    function describe() {
        const { records, isRunning, isLive } = reading;
        const remarks = remarksOn(reading, view.query.get('zone'), choices => {
            view.remember(choices);
            start();
        });
        const canGoOn = isLive || reading.left > 0 || reading.error;
        const toggle = text =>
            button(isRunning ? t('Stop') : text, () => isRunning ? reading.stop() : reading.goOn(), '', { 'data-key': 'stop' });
        return [
            h('div.row.bar.status', h('small.grow', progressOf(reading)),
                (isRunning || canGoOn) && (isLive || isSearch(reading.question) || reading.error) && toggle(t('Continue')),
                h('span.row', tools(view, reading, withQuestion, start))),
            h('div.stack.bar', { hidden: remarks.length === 0 }, remarks),
            records.length > 0 ? table(columnsOf(reading.question), records, { open }) : nothing(reading),
            records.length > 0 && canGoOn && !isLive && h('div.bar', toggle(t('Show more'))),
        ];
    }

    view.signal.addEventListener('abort', () => reading.stop());
    addEventListener('replaychanged', () => patch(results, describe()), { signal: view.signal });
    addEventListener('messageschanged', () => {
        document.querySelector('dialog.wide')?.close();
        if (!reading.isLive) start();
    }, { signal: view.signal });
    start();
    return h('section.card', bar, results);
}

function tools(view, { question, records, isLive }, withQuestion, start) {
    const saveColumns = async paths => {
        // Refuses a path that is none, while the form can still say so.
        const fields = paths.map(path => ({ path }));
        await view.ask('records', { topic: question.topic, from: 'offset', at: Number.MAX_SAFE_INTEGER, fields });
        view.remember({ columns: paths.join(',') });
        start();
    };
    return [
        (records.length > 0 || question.fields.length > 0)
            && button(t('Columns'), () => chooseColumns(question.fields.map(({ path }) => path), records, saveColumns)),
        // A live search has no end, so only what it shows can be saved.
        records.length > 0 && (isLive ? saveButtons(view, question.topic, records) : [
            exportButtons(view, withQuestion),
            session.mayChange && button(t('Replay all'), () => withQuestion(current => replay(view, current))),
        ]),
    ];
}

function questionBar(view, topic, start) {
    const given = Object.fromEntries(view.query);
    const onchange = () => {
        showControls();
        bar.requestSubmit();
    };
    const origins = { newest: t('Newest first'), oldest: t('Oldest first'), time: t('From a time'), offset: t('From an offset') };
    const from = select('from', Object.entries({ ...origins, live: t('Live') }), given.from, { 'aria-label': t('Order'), onchange });
    const since = timeInput('since', given.from === 'time' ? Number(given.at) : Math.floor(Date.now() / 1000 - 3600) * 1000,
        { required: true, 'aria-label': t('Time') });
    const offset = input('offset', {
        type: 'number', min: 0, required: true, 'aria-label': t('Offset'), value: given.from === 'offset' ? given.at : 0,
    });
    // The field has no milliseconds, so it means the whole of its second.
    const until = timeInput('until', given.until ? Number(given.until) : null, {}, 999);
    const partitions = [['', t('All partitions')], ...topic.logs.map(log => [log.partition, `${t('Partition')} ${log.partition}`])];
    const hint = t('Search keys, values and headers');
    const bar = h('form.row.bar',
        input('text', { type: 'search', class: 'grow', value: given.text, placeholder: hint, 'aria-label': hint }),
        from, since, offset, h('label.row', t('Until'), until),
        select('partition', partitions, given.partition, { 'aria-label': t('Partition'), onchange }),
        h('button', t('Search')),
        input('where', {
            type: 'search', class: 'line', value: given.where, placeholder: 'value.status == "FAILED"', 'aria-label': t('Filter by field'),
            title: t('Compare value, key, header.NAME or a field of them with ==, !=, <, > or contains. Join with && or ||.'),
        }));

    function showControls() {
        showControl(since, from.value === 'time');
        showControl(offset, from.value === 'offset');
    }

    bar.oninput = () => bar.dataset.edited = 'true';
    bar.onsubmit = event => {
        event.preventDefault();
        delete bar.dataset.edited;
        const values = Object.fromEntries(new FormData(bar));
        const at = values.since ? since.timeMs() : values.offset;
        view.remember({ text: values.text, where: values.where, from: values.from, at, partition: values.partition });
        view.remember({ until: until.timeMs(), unevaluated: false });
        start();
    };
    showControls();
    return bar;
}

function progressOf({ question, records, total, left, isLive, isRunning }) {
    const shown = t('{0} shown', number(records.length));
    if (isLive) return [isRunning ? badge(t('Live'), 'good') : badge(t('Stopped')), ' ', shown];
    if (total === undefined) return isRunning && t('Reading…');
    return !isSearch(question) ? shown : [
        isRunning && [h('progress', { max: total, value: total - left, 'aria-label': t('Search') }), ' '],
        t('{0} found, {1} of {2} searched', number(records.length), number(total - left), number(total)),
    ];
}

const zoneRemark = (given, searchWith) => given && given !== zone() && notice(isZone(given) ? 'faint' : 'warn',
    !isZone(given) && `${t('The zone {0} is unknown.', given)} `,
    t('The dates of this filter are in the zone {0}.', isZone(given) ? given : zone()), ' ',
    button(t('Use {0}', zone()), () => searchWith({ zone: null }), 'quiet.accent'));

const remarksOn = ({ question, error, unavailable, hasGaps, unevaluated, doubt }, givenZone, searchWith) => [
    error && notice('bad', error.message),
    unfinishedReplay(question.topic),
    zoneRemark(givenZone, searchWith),
    unavailable.length > 0
        && notice('warn', t('These partitions cannot be read now: {0}', unavailable.map(index => `${question.topic}-${index}`).join(', '))),
    hasGaps && notice('faint', t('Messages arrive faster than they can be shown: some are left out.')),
    unevaluated > 0 && notice('warn', unevaluatedText(unevaluated, doubt), ' ',
        isSearch(question) && !question.unevaluated && button(t('Show them'), () => searchWith({ unevaluated: true }), 'quiet.accent')),
    question.unevaluated && notice('warn', t('These messages could not be evaluated.'), ' ',
        button(t('Show the matches'), () => searchWith({ unevaluated: false }), 'quiet.accent')),
].filter(Boolean);

function nothing({ question, isLive, isRunning, left, unevaluated }) {
    if (isLive) return isRunning && empty(t('Waiting for messages…'));
    if (left !== 0) return null;
    if (unevaluated > 0) return empty(t('No match among the messages that could be evaluated'));
    return question.text || question.where ? empty(t('Nothing matches “{0}”', [question.text, question.where].filter(Boolean).join(', ')))
        : empty(t('No messages here'), t('Choose “Live” to see new ones as they arrive.'));
}

const columnsOf = ({ topic, text, fields }) => [
    column(`${t('Time')} (${zone()})`, record => h('span.faint.number', { title: ago(record.timestamp) }, time(record.timestamp)), 'minor'),
    column(t('Partition'), 'partition', 'number.minor'),
    column(t('Offset'), record => link(record.offset, 't', topic, record.partition, record.offset), 'number'),
    column(t('Key'), record => !record.isAbortMarker && preview(shownText(record, 'key'), text), 'short'),
    fields.length === 0 && column(t('Value'), record => marked(record, () => preview(shownText(record, 'value'), text)), 'rest'),
    ...fields.map(({ path }, at) => column(h('code', path), record =>
        at === 0 ? marked(record, () => fieldCell(record.fields[at], text)) : !record.isAbortMarker && fieldCell(record.fields[at], text),
    at === fields.length - 1 ? 'rest' : 'short')),
];

const marked = (record, content) => record.isAbortMarker ? badge(t('Producer {0} aborted its transaction', record.producerId), 'warn')
    : [transactionBadge(record), ' ', content(), record.doubt && h('small.warn', record.doubt)];

const fieldCell = ({ text, problem }, searched) =>
    problem ? h('span.badge.warn', { title: problem }, t('Not decoded')) : preview(text, searched);

/** The beginning of a text, or the place where the searched one is. */
function preview(text, searched) {
    if (text === null) return h('code.faint', 'null');
    const at = searched ? text.toLowerCase().indexOf(searched.toLowerCase()) : -1;
    if (at < 0) return h('code', text.slice(0, previewLength));
    const end = at + searched.length;
    return h('code', at > leadLength && '…', text.slice(Math.max(0, at - leadLength), at),
        h('mark', text.slice(at, end)), text.slice(end, end + previewLength));
}
