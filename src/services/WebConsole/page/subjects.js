// The subjects of the Schema Registry.
import { mayChange, session } from './api.js';
import { base64Of } from './bytes.js';
import { address, badge, button, empty, heading, link, toast } from './dom.js';
import { columns, field, input, openForm, select } from './forms.js';
import { column, list, sortable, table } from './table.js';
import { t } from './texts.js';

const formats = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };

export const formatOf = version => formats[version.schemaType ?? 'AVRO'] ?? version.schemaType;

export const referenceTable = ({ references }) => references?.length > 0 && table([
    column(t('References'), 'name', 'wrap'),
    column(t('Subject'), reference => link(reference.subject, 's', reference.subject, reference.version), 'wrap'),
    column(t('Version'), 'version', 'number'),
], references);

/** Registers the first version of a subject, or a successor of the given one, which keeps its references. */
export const registerSchema = (view, earlier = {}) => openForm({
    title: t('Register schema'),
    content: [
        columns(
            field(t('Subject'), input('subject', { value: earlier.subject, required: true, placeholder: 'orders-value' })),
            field(t('Type'), select('schemaType', Object.entries(formats), earlier.schemaType))),
        field(t('Schema'), input('schema', { value: earlier.text, required: true, rows: 14 }, 'textarea')),
    ],
    action: t('Save'),
    async submit(values) {
        const schema = base64Of(new TextEncoder().encode(values.schema));
        const subject = values.subject === earlier.subject ? values.subject : values.subject.trim();
        const { id } = await view.change('subjects/register', { ...values, subject, schema, references: earlier.references });
        toast(t('Schema ID {0}', id));
        const page = address('s', subject);
        if (location.hash === page) dispatchEvent(new Event('hashchange'));
        else location.hash = page;
    },
});

export default async function subjectsPage(view) {
    const rows = await list(view, {
        load: choices => view.ask('subjects', choices),
        columns: [
            sortable(column(t('Subject'), latest => link(latest.subject, 's', latest.subject), 'wrap'), 'name'),
            column(t('Type'), latest => badge(formatOf(latest), 'accent')),
            column(t('Compatibility'), 'level', 'minor'),
            column(t('Version'), 'version', 'number'),
            column(t('Schema ID'), 'id', 'number.minor'),
        ],
        none: () => empty(t('No schemas yet'), t('A subject appears here when a producer registers its schema.')),
    });
    const mayRegister = mayChange('Write', session.registry);
    return [heading(t('Schemas'), null, mayRegister && button(t('Register schema'), () => registerSchema(view), 'primary')), rows];
}
