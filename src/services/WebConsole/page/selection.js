// Choosing several topics in the list, and what can be done to all of them.
import { mayChange } from './api.js';
import { button, h, patch, toast, toggle } from './dom.js';
import { confirmByName, field, input, openForm } from './forms.js';
import { column } from './table.js';
import { t } from './texts.js';
import { change } from './view.js';

const box = (label, isChecked, onclick) =>
    toggle(isChecked ? '✓' : '', onclick, 'box', { role: 'checkbox', 'aria-checked': String(isChecked), 'aria-label': label });

/** Gives a column of boxes, a bar of actions, and a function that must be told which rows are shown. */
export function topicSelection(view) {
    const chosen = new Set();
    const bar = h('div');
    let shown = [];

    function choose(names, isChosen) {
        names.forEach(name => isChosen ? chosen.add(name) : chosen.delete(name));
        patch(bar, chosen.size > 0 && h('div.row.card.bar',
            h('strong.grow', t('{0} selected', chosen.size)),
            button(t('Select all shown'), () => choose(shown, true), 'quiet'),
            button(t('Clear'), () => choose([...chosen], false), 'quiet'),
            mayChange('Alter') && button(t('Change replication factor'), changeFactor),
            button(t('Empty topics'), () => destroy(t('Empty topics'), 'records/delete'), 'bad'),
            button(t('Delete topics'), () => destroy(t('Delete topics'), 'topics/delete'), 'bad')));
        view.refresh();
    }

    // The dialog names them all, because a filter may hide some. One refusal does not keep the others from being done.
    function destroy(title, callName) {
        const names = [...chosen].sort();
        const text = `${t('All messages of these topics are deleted. This cannot be undone.')} ${names.join(', ')}`;
        confirmByName(title, text, String(names.length), async () => {
            const failures = [];
            for (const topic of names.filter(name => chosen.has(name))) {
                await change(callName, { topic }).then(() => chosen.delete(topic), error => failures.push(`${topic}: ${error.message}`));
            }
            choose([], false);
            if (failures.length) throw new Error(failures.join(' '));
            toast(t('Done for {0} topics.', names.length));
        });
    }

    const changeFactor = () => openForm({
        title: t('Change replication factor'),
        content: [h('p', [...chosen].sort().join(', ')), field(t('Replicas'), input('factor', { type: 'number', min: 1, required: true }))],
        action: t('Save'),
        async submit({ factor }) {
            const topics = [...chosen].map(topic => ({ topic }));
            await view.change('nodes/alter', { operation: 'ChangeReplicationFactor', factor, topics });
            choose([...chosen], false);
        },
    });

    const cell = ({ name, isInternal }) => isInternal ? ''
        : box(t('Select {0}', name), chosen.has(name), () => choose([name], !chosen.has(name)));
    return {
        bar,
        column: column(h('span.unseen', t('Actions')), cell, 'choice'),
        // Topics such as _schemas hold the state of a service, and must be chosen one by one.
        show: rows => shown = rows.map(row => row.name).filter(name => !name.startsWith('_')),
    };
}
