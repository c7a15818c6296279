// Fields, forms and dialogs.
import { button, fill, h, isFirstClick } from './dom.js';
import { timeForInput, timeOfInput } from './format.js';
import { t } from './texts.js';

let lastId = 0;

export function input(name, { value = '', ...attributes } = {}, tag = 'input') {
    const element = h(tag, { name, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...attributes });
    element.value = value ?? '';
    return element;
}

/**
 * A field for a time, whose timeMs() reads it. Its text has no milliseconds and no offset, so while it is unchanged it means the time
 * that it was given, also in an hour that the clocks repeat. Any other text means so many milliseconds after its second.
 */
export function timeInput(name, givenMs, attributes, addedMs = 0) {
    const element = input(name, { type: 'datetime-local', step: 1, value: givenMs === null ? '' : timeForInput(givenMs), ...attributes });
    const shown = element.value;
    element.timeMs = () => element.value && String(element.value === shown ? givenMs : timeOfInput(element.value) + addedMs);
    return element;
}

/** Each choice is a value, or [value, text]. */
export const select = (name, choices, chosen, attributes = {}) => h('select', { name, ...attributes }, choices.map(choice => {
    const [value, text = value] = [choice].flat();
    return h('option', { value, selected: String(value) === chosen }, text);
}));

export function field(label, control, hint) {
    control.id = `field-${++lastId}`;
    if (hint) control.setAttribute('aria-describedby', `hint-${lastId}`);
    return h('div.field', h('label', { for: control.id }, label), control, hint && h('small', { id: `hint-${lastId}` }, hint));
}

export const checkbox = (label, attributes) => h('label.row', h('input', { type: 'checkbox', ...attributes }), label);

export const columns = (...fields) => h('div.columns', fields);

/** A control that is not shown is not checked and not sent. */
export function showControl(control, isShown) {
    control.disabled = !isShown;
    (control.closest('.field') ?? control).hidden = !isShown;
}

/** A name with a blank at its end looks right in a list, and matches nothing. */
export const trimmed = values => Object.fromEntries(Object.entries(values).map(([name, value]) => [name, value.trim()]));

/** Lines such as "name=value", as pairs. */
export const pairsOf = (text, separator) => text.split('\n').filter(line => line.trim()).map(line => {
    const at = line.indexOf(separator);
    if (at < 0) throw new Error(t('“{0}” is missing in this line: {1}', separator, line));
    return [line.slice(0, at).trim(), line.slice(at + 1).trim()];
});

/** For a form to throw when it wants to be sent again. The question takes the focus, so that a second Enter does not answer it. */
export const askAgain = text => Object.assign(new Error(text), { isQuestion: true });

/** Gives a function that makes a change for a form. If the broker asks first, sending the same arguments again confirms the change. */
export function confirming(view, call, questionOf = error => error.message) {
    let warned;
    return parameters => view.change(call, { ...parameters, confirm: warned === JSON.stringify(parameters) }).catch(error => {
        if (error.details?.needs !== 'confirm') throw error;
        warned = JSON.stringify(parameters);
        throw askAgain(`${questionOf(error)} ${t('Press the button again to confirm.')}`);
    });
}

/** Holds what must be read before a form is sent again. It should get the focus, for the same reason. */
export const previewArea = () => h('div.stack.preview', { 'aria-live': 'polite', tabindex: -1 });

/** A form that is sent once at a time. When that fails it says why, and keeps what was typed. */
export function form(content, actions, submit) {
    const problem = h('p.notice.bad', { role: 'alert', tabindex: -1 });
    const element = h('form.stack', content, problem, actions);
    element.onsubmit = async event => {
        event.preventDefault();
        if (element.ariaBusy) return;
        element.ariaBusy = event.submitter.ariaDisabled = 'true';
        fill(problem);
        await submit(Object.fromEntries(new FormData(element, event.submitter))).catch(error => {
            fill(problem, error.message);
            if (error.isQuestion) problem.focus();
        });
        if (problem.hasChildNodes()) problem.scrollIntoView({ block: 'nearest' });
        element.ariaBusy = event.submitter.ariaDisabled = null;
    };
    return element;
}

export const closeButton = text => button(text, event => event.target.closest('dialog').close());

export function openDialog(title, content, look = '') {
    const dialog = h(`dialog.${look}`, { 'aria-label': title, onclose: () => dialog.remove() }, h('div.stack', h('h2', title), content));
    document.body.append(dialog);
    dialog.showModal();
    return dialog;
}

/** A form in a dialog, which closes when submit succeeds, unless that gives false. */
export function openForm({ title, content, action, isDangerous, submit }) {
    const actions = h('div.row.actions',
        closeButton(t('Cancel')), h('button.primary', { class: isDangerous && 'bad', onclick: isFirstClick }, action));
    const dialog = openDialog(title, form(content, actions, async values => {
        if (await submit(values) !== false) dialog.close();
    }));
    return dialog;
}

/** A button in a row of a table that asks before it removes the row. */
export const removeButton = (title, text, submit) => button(
    t('Remove'), () => openForm({ title, content: h('p', text), action: t('Remove'), isDangerous: true, submit }), 'quiet.bad');

/** For what cannot be undone: the name has to be typed. */
export const confirmByName = (title, text, name, remove, warning = null) => openForm({
    title,
    content: [warning, h('p', text), field(t('Type “{0}” to confirm', name), input('name'))],
    action: t('Delete'),
    isDangerous: true,
    submit(values) {
        // What cannot be typed need not be.
        const typable = whole => whole.replace(/[\p{C}\s]|\\u[\da-f]{4}/gu, '');
        if (typable(values.name) !== typable(name)) throw new Error(t('That is not the name.'));
        return remove();
    },
});
