// Resets the offsets of a group: first a preview, then exactly what it showed.
import { fill, h, notice, toast } from './dom.js';
import { number, timeForInput, timeOfInput, zone } from './format.js';
import { columns, field, input, openForm, select, showControl } from './forms.js';
import { column, figure, table } from './table.js';
import { t } from './texts.js';

export function resetOffsets(view, group) {
    const targets = { start: t('The start'), end: t('The end'), time: t('A time'), offset: t('An offset'), shift: t('Back or forward') };
    const to = select('to', Object.entries(targets));
    const amounts = {
        time: input('at', { type: 'datetime-local', step: 1, required: true, value: timeForInput(Date.now() - 3_600_000) }),
        offset: input('at', { type: 'number', min: 0, required: true }),
        shift: input('at', { type: 'number', required: true }),
    };
    const preview = h('div.stack', { 'aria-live': 'polite' });
    const action = h('span');
    let plan, edits = 0;

    function show(offsets) {
        plan = offsets;
        fill(preview, plan && describe(plan));
        fill(action, plan ? t('Reset offsets') : t('Preview'));
        for (const [target, control] of Object.entries(amounts)) showControl(control, target === to.value);
    }

    const dialog = openForm({
        title: t('Reset offsets'),
        content: [
            group.members > 0 && notice('warn', t('Stop the consumers of this group first: until then, only the preview works.')),
            columns(
                field(t('Move to'), to),
                field(t('Topic'), select('topic', [['', t('All topics')], ...group.topics])),
                field(t('Partition'), input('partition', { type: 'number', min: 0, placeholder: t('All partitions') }))),
            field(`${t('Time')} (${zone()})`, amounts.time),
            field(t('Offset'), amounts.offset),
            field(t('Messages'), amounts.shift, t('In each partition; a negative number goes back.')),
            preview,
        ],
        action,
        async submit(values) {
            if (plan) {
                await view.change('offsets/set', { group: group.name, offsets: plan });
                toast(t('The offsets are reset.'));
                return true;
            }
            const editsBefore = edits;
            const at = values.to === 'time' ? timeOfInput(values.at) : values.at;
            const response = await view.ask('offsets/plan', { ...values, at, group: group.name });
            if (edits === editsBefore) show(response.offsets);
            return false;
        },
    });
    dialog.oninput = () => {
        edits++;
        show(null);
    };
    // The second half of a double click on "Preview" is no consent.
    action.parentElement.onclick = event => event.detail < 2;
    show(null);
}

function describe(plan) {
    const moved = sign => plan.reduce((sum, row) => sum + Math.max(0, sign * (row.offset - (row.committed ?? row.offset))), 0);
    return [
        table([
            column(t('Partition'), row => `${row.topic}-${row.partition}`, 'short'),
            figure(t('Committed'), 'committed'),
            figure(t('New offset'), 'offset'),
            figure(t('New lag'), 'lag'),
        ], plan),
        notice('accent', t('Messages read again: {0}. Messages skipped: {1}.', number(moved(-1)), number(moved(1)))),
    ];
}
