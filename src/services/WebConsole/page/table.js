// Tables. A column is { title, cell(row), look, sort }: look names classes, sort the figure by which the broker sorts.
import { explain } from './api.js';
import { address, empty, h, patch, tabs, toggle } from './dom.js';
import { number, size, unknown } from './format.js';
import { input } from './forms.js';
import { missingParts } from './lag.js';
import { t } from './texts.js';

const typingMs = 80;

export const column = (title, cell, look = '') => ({ title, look, cell: typeof cell === 'string' ? row => row[cell] : cell });

export const figure = (title, key, format = number, look = '') =>
    ({ ...column(title, row => format(row[key]), `number.${look}`), key });

export const diskColumn = () => column(t('Disk'), ({ diskBytes, freeBytes }) => diskBytes
    && [h('progress', { max: diskBytes, value: diskBytes - freeBytes, 'aria-label': t('Disk') }), ' ', t('{0} free', size(freeBytes))]);

export const sortable = (plain, sort = plain.key) => ({ ...plain, sort });

/** subjectOf(row) gives what the buttons act on, without the figures that change. */
export const actions = (subjectOf, cell) => ({ ...column(h('span.unseen', t('Actions')), cell, 'number.buttons'), subjectOf });

const plainHead = ({ title, look }) => h(`th.${look}`, { scope: 'col' }, title instanceof Node ? title.cloneNode(true) : title);

export function table(givenColumns, rows, { head = plainHead, open } = {}) {
    const columns = givenColumns.filter(Boolean);
    const keyOf = row => JSON.stringify(columns.at(-1).subjectOf?.(row));
    const line = row => h('tr', { 'data-key': keyOf(row), ...open && { class: 'opens', onclick: event => open(row, event) } },
        columns.map(({ cell, look }) => h(`td.${look}`, cell(row) ?? unknown)));
    return h('div.scroll', { tabindex: 0 }, h('table', h('thead', h('tr', columns.map(head))), h('tbody', rows.map(line))));
}

/**
 * A list that the broker filters, sorts and pages; all three stand in the address. load gets them and gives the broker's response,
 * none makes what is shown instead of an empty list.
 */
export async function list(view, { title, load, columns, none, tools }) {
    const body = h('div'), missing = h('div.stack.bar');
    let latest, typing;

    function choose(choices) {
        view.remember({ page: 0, ...choices });
        view.refresh();
    }

    function head(one) {
        if (!one.sort) return plainHead(one);
        const isSorted = (view.query.get('sort') ?? 'name') === one.sort;
        const isDescending = view.query.has('descending');
        const turn = () => choose({ sort: one.sort, descending: isSorted ? !isDescending : one.sort !== 'name' });
        return h(`th.${one.look}`, { scope: 'col', 'aria-sort': isSorted && (isDescending ? 'descending' : 'ascending') },
            toggle(one.title, turn, 'quiet'));
    }

    function pager({ page, pageSize, total, rows }) {
        const last = page * pageSize + rows.length;
        const step = (text, to, isPossible) =>
            h('button', { type: 'button', onclick: () => isPossible && choose({ page: to }), 'aria-disabled': String(!isPossible) }, text);
        return total > pageSize && h('div.row.bar',
            h('small.grow', t('{0} to {1} of {2}', number(page * pageSize + 1), number(last), number(total))),
            step(t('Previous'), page - 1, page > 0), step(t('Next'), page + 1, last < total));
    }

    const filter = input('filter', {
        type: 'search', value: view.query.get('filter'), placeholder: t('Filter'), 'aria-label': t('Filter'),
        oninput() {
            clearTimeout(typing);
            typing = setTimeout(() => choose({ filter: filter.value }), typingMs);
        },
    });
    await view.watch(async () => {
        const asked = latest = load(view.choices('filter', 'sort', 'descending', 'page'));
        const response = await asked;
        if (asked !== latest) return;
        patch(missing, missingParts(response));
        if (response.total > 0) patch(body, table(columns, response.rows, { head }), pager(response));
        else patch(body, view.query.has('filter') ? empty(t('Nothing matches “{0}”', view.query.get('filter'))) : none?.());
    });
    return h('section.card', h('div.row.bar', title ? [h('h2.grow', title), filter] : [h('div.grow', filter), tools]), missing, body);
}

/** Stands in for a part of a page that could not be loaded. */
export const failedPart = error => h('section.card', empty(t('This page cannot be shown'), explain(error)));

/** Lists behind tabs, each [name in the address, title, make(view)]. A user may be allowed one and not another. */
export async function tabbed(view, section, tab, parts) {
    const [current, label, make] = parts.find(([name]) => name === tab) ?? parts[0];
    return [
        tabs(label, parts.map(([name, title]) => [title, address(section, name), name === current])),
        await make(view).catch(failedPart),
    ];
}
