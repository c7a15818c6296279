// One subject: #/s/NAME for its latest version, or #/s/NAME/VERSION; ?since=VERSION shows the difference from another.
import { mayChange, session } from './api.js';
import { isJson } from './bytes.js';
import { difference } from './difference.js';
import { address, button, figures, fill, h, heading, link, patch, toast } from './dom.js';
import { copyButton } from './export.js';
import { confirmByName, field, openForm, select } from './forms.js';
import { indent, indentedText } from './json.js';
import { formatOf, referenceLines, referenceTable, registerSchema } from './subjects.js';
import { t } from './texts.js';
import { change } from './view.js';

const levels = ['BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE', 'NONE'];

const textOf = version => isJson(version.schema) ? indentedText(version.schema) : version.schema;

const comparedText = version => [textOf(version), ...referenceLines(version).map(line => `${t('Reference')}: ${line}`)].join('\n');

export default async function subjectPage(view, subject, version = undefined) {
    const head = h('div.stack');
    const body = h('section.card');
    const since = view.query.get('since');
    const other = since && await view.ask('subject', { subject, version: since });
    let shownVersions;
    await view.watch(async () => {
        const shown = await view.ask('subject', { subject, version });
        patch(head, summary(view, shown));
        // Only then, because it would close a list that the user has opened.
        if (shownVersions !== String(shown.versions)) fill(body, describe(subject, shown, other));
        shownVersions = String(shown.versions);
    });
    return [head, body];
}

function describe(subject, shown, other) {
    const versions = shown.versions.map(number => [number, `${t('Version')} ${number}`]);
    const others = shown.versions.filter(number => number !== shown.version).map(number => [number, t('Changes from version {0}', number)]);
    const open = (chosen, from) => location.hash = address('s', subject, chosen) + (from ? `?since=${from}` : '');
    return [
        h('div.row.bar',
            select('version', versions, String(shown.version), { 'aria-label': t('Version'), onchange: event => open(event.target.value) }),
            others.length > 0 && select('since', [['', t('Compare with…')], ...others], String(other?.version ?? ''),
                { 'aria-label': t('Compare with…'), onchange: event => open(shown.version, event.target.value) }),
            h('span.grow'), copyButton(() => textOf(shown))),
        h('div.bar', h('pre.whole', other ? difference(comparedText(other), comparedText(shown))
            : isJson(shown.schema) ? indent(shown.schema) : shown.schema)),
        referenceTable(shown),
    ];
}

/** It starts from the latest version, whichever is shown, so that it drops nothing that was added since. */
const addVersion = (view, { subject }) => view.ask('subject', { subject })
    .then(latest => registerSchema(view, { ...latest, text: textOf(latest) }), error => toast(error.message));

const summary = (view, shown) => [
    heading(shown.subject, link(t('Schemas'), 'schemas'),
        mayChange('Write', session.registry) && [
            button(t('Delete subject'), () => remove(t('Delete subject'), shown), 'bad'),
            shown.versions.length > 1 && button(t('Delete version'), () => remove(t('Delete version'), shown, shown.version), 'bad'),
        ],
        mayChange('Alter', session.registry) && button(t('Set compatibility'), () => setLevel(view, shown)),
        mayChange('Write', session.registry) && button(t('New version'), () => addVersion(view, shown), 'primary')),
    figures([[t('Type'), formatOf(shown)], [t('Schema ID'), shown.id], [t('Versions'), shown.versions.length],
        [t('Compatibility'), [shown.level, shown.isLevelInherited && h('small', t('inherited'))]]]),
];

const remove = (title, { subject }, version) => confirmByName(
    version ? `${title} ${version}` : title,
    t('Messages that were written with it stay readable. Producers with auto.register.schemas will register it again.'), subject,
    async () => {
        await change('subjects/delete', { subject, version });
        toast(t('Deleted {0}.', version ? `${subject} ${version}` : subject));
        location.hash = address('schemas');
    });

const setLevel = (view, { subject, level, isLevelInherited }) => openForm({
    title: t('Set compatibility'),
    content: [
        isLevelInherited
            && h('p', t('This subject inherits the level {0}. If you choose one, it stops following the global level.', level)),
        field(t('Compatibility'),
            select('level', [['GLOBAL', t('Follow the global level')], ...levels], isLevelInherited ? 'GLOBAL' : level),
            t('Backward: a new schema must read old messages. Forward: the reverse. Transitive: against all versions.')),
    ],
    action: t('Save'),
    submit: values => view.change('subjects/level', { ...values, subject }),
});
