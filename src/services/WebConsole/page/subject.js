// One subject: #/s/NAME for its latest version, or #/s/NAME/VERSION; ?since=VERSION shows the difference from another.
import { call, mayChange, session } from './api.js';
import { isJson } from './bytes.js';
import { difference } from './difference.js';
import { address, button, figures, h, heading, link, patch, toast } from './dom.js';
import { copyButton } from './export.js';
import { confirmByName, field, openForm, select } from './forms.js';
import { indent, indentedText } from './json.js';
import { formatOf, referenceTable, registerSchema } from './subjects.js';
import { t } from './texts.js';

const levels = ['BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE', 'NONE'];

const textOf = version => isJson(version.schema) ? indentedText(version.schema) : version.schema;

export default async function subjectPage(view, subject, version = undefined) {
    const head = h('div.stack');
    const shown = await view.watch(async () => {
        const now = await view.ask('subject', { subject, version });
        version = now.version;
        patch(head, summary(view, now));
        return now;
    });
    const since = view.query.get('since');
    const other = since && await view.ask('subject', { subject, version: since });
    const versions = shown.versions.map(number => [number, `${t('Version')} ${number}`]);
    const others = shown.versions.filter(number => number !== shown.version).map(number => [number, t('Changes from version {0}', number)]);
    const open = (chosen, from) => location.hash = address('s', subject, chosen) + (from ? `?since=${from}` : '');
    return [
        head,
        h('section.card',
            h('div.row.bar',
                select('version', versions, String(shown.version),
                    { 'aria-label': t('Version'), onchange: event => open(event.target.value) }),
                others.length > 0 && select('since', [['', t('Compare with…')], ...others], since ?? '',
                    { 'aria-label': t('Compare with…'), onchange: event => open(shown.version, event.target.value) }),
                h('span.grow'), copyButton(() => textOf(shown))),
            h('div.bar', h('pre.whole', other ? difference(textOf(other), textOf(shown))
                : isJson(shown.schema) ? indent(shown.schema) : shown.schema)),
            referenceTable(shown)),
    ];
}

const summary = (view, shown) => [
    heading(shown.subject, link(t('Schemas'), 'schemas'),
        mayChange('Write', session.registry) && [
            button(t('Delete subject'), () => remove(t('Delete subject'), shown), 'bad'),
            shown.versions.length > 1 && button(t('Delete version'), () => remove(t('Delete version'), shown, shown.version), 'bad'),
        ],
        mayChange('Alter', session.registry) && button(t('Set compatibility'), () => setLevel(view, shown)),
        mayChange('Write', session.registry)
            && button(t('New version'), () => registerSchema(view, { ...shown, text: textOf(shown) }), 'primary')),
    figures([[t('Type'), formatOf(shown)], [t('Schema ID'), shown.id], [t('Versions'), shown.versions.length],
        [t('Compatibility'), shown.level]]),
];

const remove = (title, { subject }, version) => confirmByName(
    version ? `${title} ${version}` : title,
    t('Producers can no longer use it. Messages that were written with it stay readable.'), subject,
    async () => {
        await call('subjects/delete', { subject, version });
        toast(t('Deleted {0}.', version ? `${subject} ${version}` : subject));
        location.hash = address('schemas');
    });

const setLevel = (view, { subject, level }) => openForm({
    title: t('Set compatibility'),
    content: field(t('Compatibility'), select('level', levels, level),
        t('Backward: a new schema must read old messages. Forward: the reverse. Transitive: against all versions.')),
    action: t('Save'),
    submit: values => view.change('subjects/level', { ...values, subject }),
});
