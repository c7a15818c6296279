// Choosing several topics in the list, and what can be done to all of them.
import { mayChange } from './api.js';
import { afterEmptying, wayBack } from './copies.js';
import { button, h, patch, toast, toggle } from './dom.js';
import { confirmingFactor } from './factors.js';
import { confirmByName, field, input, openForm } from './forms.js';
import { column } from './table.js';
import { t } from './texts.js';
import { change } from './view.js';

const box = (label, isChecked, onclick) =>
    toggle(isChecked ? '✓' : '', onclick, 'box', { role: 'checkbox', 'aria-checked': String(isChecked), 'aria-label': label });

/** Gives a column of boxes, a bar of actions, and a function that must be told which rows are shown. */
export function topicSelection(view) {
    // The rows as they were when they were chosen, by name.
    const chosen = new Map();
    const bar = h('div');
    let shown = [];

    function choose(rows, isChosen) {
        rows.forEach(row => isChosen ? chosen.set(row.name, row) : chosen.delete(row.name));
        patch(bar, chosen.size > 0 && h('div.row.card.bar',
            h('strong.grow', t('{0} selected', chosen.size)),
            button(t('Select all shown'), () => choose(shown, true), 'quiet'),
            button(t('Clear'), () => choose([...chosen.values()], false), 'quiet'),
            mayChange('Alter') && button(t('Change replication factor'), () => changeFactor(confirmingFactor(view, 'nodes/alter'))),
            button(t('Empty topics'), () => destroy(t('Empty topics'), 'records/delete', afterEmptying()), 'bad'),
            button(t('Delete topics'), () => destroy(t('Delete topics'), 'topics/delete', wayBack([...chosen.values()])), 'bad')));
        view.refresh();
    }

    // The dialog names them all, because a filter may hide some. One refusal does not keep the others from being done.
    function destroy(title, callName, undoing) {
        const names = [...chosen.keys()].sort();
        const text = `${t('All messages of these topics are deleted.')} ${undoing} ${names.join(', ')}`;
        confirmByName(title, text, String(names.length), async () => {
            const failures = [];
            for (const topic of names.filter(name => chosen.has(name))) {
                await change(callName, { topic, topicId: chosen.get(topic).topicId })
                    .then(() => chosen.delete(topic), error => failures.push(`${topic}: ${error.message}`));
            }
            choose([], false);
            if (failures.length) throw new Error(failures.join(' '));
            toast(t('Done for {0} topics.', names.length));
        });
    }

    const changeFactor = send => openForm({
        title: t('Change replication factor'),
        content: [
            h('p', [...chosen.keys()].sort().join(', ')),
            field(t('Replicas'), input('factor', { type: 'number', min: 1, required: true })),
        ],
        action: t('Save'),
        async submit({ factor }) {
            const topics = [...chosen].map(([topic, { topicId }]) => ({ topic, topicId }));
            await send({ operation: 'ChangeReplicationFactor', factor, topics });
            choose([...chosen.values()], false);
        },
    });

    const cell = row => row.isInternal ? ''
        : box(t('Select {0}', row.name), chosen.has(row.name), () => choose([row], !chosen.has(row.name)));
    return {
        bar,
        column: column(h('span.unseen', t('Actions')), cell, 'choice'),
        // The cluster's own topics, and others that hold the state of a service, must be chosen one by one.
        show: rows => shown = rows.filter(row => !row.isOwn && !row.name.startsWith('_')),
    };
}
