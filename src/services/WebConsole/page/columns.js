// Fields of the messages as columns of the list. The address has their paths, separated by commas.
import { shownText } from './bytes.js';
import { h } from './dom.js';
import { checkbox, field, input, openForm } from './forms.js';
import { t } from './texts.js';

const columnsMax = 12;
const offeredMax = 60;
const depthMax = 5;

export const pathsOf = text =>
    (text?.match(/(?:"(?:[^"\\]|\\.)*"|'[^']*'|[^,])+/g) ?? []).map(path => path.trim()).filter(Boolean);

const stepOf = name => /^[\w$@-]+$/.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`;

function leavesOf(json, path, depth = 0) {
    const hasFields = json instanceof Object && !Array.isArray(json) && depth < depthMax;
    if (!hasFields) return depth > 0 ? [path] : [];
    return Object.entries(json).flatMap(([name, inner]) => leavesOf(inner, path + stepOf(name), depth + 1));
}

function pathsIn(record) {
    const leaves = name => {
        try {
            return leavesOf(JSON.parse(shownText(record, name)), name);
        } catch {
            return [];
        }
    };
    return [...leaves('value'), ...leaves('key'), ...record.headers.map(header => `header${stepOf(header.key)}`)];
}

/** Offers the fields of the listed records. */
export function chooseColumns(chosen, records, save) {
    const offered = [...new Set([...chosen, ...records.filter(record => !record.isAbortMarker).flatMap(pathsIn)])].slice(0, offeredMax);
    openForm({
        title: t('Columns'),
        content: [
            h('div.scroll.paths', offered.map((path, at) => checkbox(h('code', path), { name: at, checked: chosen.includes(path) }))),
            field(t('Other fields'), input('more', { placeholder: 'value.items[0].price' }), t('As in the filter, separated by commas.')),
        ],
        action: t('Save'),
        async submit(values) {
            const paths = [...new Set([...offered.filter((_, at) => values[at]), ...pathsOf(values.more)])];
            if (paths.length > columnsMax) throw new Error(t('Choose at most {0} columns.', columnsMax));
            await save(paths);
        },
    });
}
