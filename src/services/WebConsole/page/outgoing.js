// The key or the value in the form that sends a message: its text, and how that becomes bytes.
import { session } from './api.js';
import { base64Of, bytesOf, decodedOf, textOf, textOrHex } from './bytes.js';
import { fill, h } from './dom.js';
import { binaryFormats, encode, withLineEnds } from './encoding.js';
import { checkbox, field, input, select, showControl } from './forms.js';
import { undecided } from './partitioners.js';
import { t } from './texts.js';

const schemaIdBytes = 5;

const hasSchema = form => Boolean(form.schemaId || form.schemaGuid);

/** Empty for a schema that cannot be used, so that the form asks. */
function formatOf(form) {
    if (hasSchema(form)) return session.registry && form.format !== 'Hex' ? 'schema' : '';
    return form.format in binaryFormats ? form.format : form.format === 'Hex' ? 'hex' : 'text';
}

const nameOf = ({ format, typeName, schemaId, schemaGuid, isSchemaInHeader }) => [
    [format, typeName].filter(Boolean).join(' '), t('Schema ID {0}', schemaId ?? schemaGuid), isSchemaInHeader && t('in a header'),
].filter(Boolean).join(', ');

/** How the key or the value of a record is edited. */
function editable(record, name) {
    const bytes = record[name], decoded = decodedOf(record, name);
    const format = decoded && formatOf(decoded);
    if (format === 'schema' && decoded.format === 'JSON') {
        const text = textOf(base64Of(bytesOf(bytes).subarray(decoded.isSchemaInHeader ? 0 : schemaIdBytes)));
        return { format, text: text ?? decoded.text, schema: decoded };
    }
    if (format === 'schema' || format in binaryFormats) return { format, text: decoded.text, schema: format === 'schema' && decoded };
    if (bytes === null) return { format: name === 'key' ? '' : 'null', text: '' };
    return { format: textOf(bytes) === null ? 'hex' : 'text', text: textOrHex(bytes) };
}

export class Outgoing {
    #name;
    #labels;
    #original;
    #begun;
    #shown;
    #schemas;
    #isChosen = false;
    #usualFormat = '';

    /** The labels are those of the text, the format, the schema, the subject and the message type. */
    constructor(name, labels, topic, original) {
        this.#name = name;
        this.#labels = labels;
        this.#original = original;
        this.#begun = original ? editable(original, name) : { format: '', text: '' };
        this.#schemas = this.#begun.schema ? [this.#begun.schema] : [];
        const isLong = name === 'value' || /[\r\n]/.test(this.#begun.text);
        const looks = name === 'key' ? { placeholder: 'null' } : { rows: 5 };
        this.text = input(name, { value: this.#begun.text, ...looks }, isLong ? 'textarea' : 'input');
        this.#shown = this.text.value;
        this.format = select(`${name}Format`, [
            ['', t('Choose…')], ['text', t('Text')], ...session.registry ? [['schema', t('JSON, encoded')]] : [], ['hex', 'Hex'],
            ...Object.keys(binaryFormats), ...name === 'value' ? [['null', t('Tombstone (null)')]] : [],
        ], this.#begun.format, { onchange: () => this.#isChosen = true });
        this.schema = select(`${name}Schema`, []);
        this.subject = input(`${name}Subject`, { value: `${topic.name}-${name}` });
        this.message = select(`${name}Message`, []);
        this.anew = checkbox(t('Encode it anew, also the parts that I did not edit'));
        this.anew.hidden = true;
        [this.textField, this.formatField, ...this.schemaFields] =
            [this.text, this.format, this.schema, this.subject, this.message].map((control, at) => field(labels[at], control));
        this.schemaFields.push(this.anew);
        this.#listSchemas(this.#begun.schema ? '0' : 'subject');
    }

    /** Whether the bytes of the original are sent. */
    get isKept() {
        const isSameFormat = this.format.value === this.#begun.format || (this.#name === 'key' && this.#original?.key === null);
        return Boolean(this.#original) && this.text.value === this.#shown && isSameFormat && (!this.#begun.schema || this.#hasItsSchema);
    }

    get isNull() {
        if (this.isKept) return this.#original[this.#name] === null;
        return this.#name === 'key' ? this.text.value === '' : this.format.value === 'null';
    }

    get #chosen() {
        return this.format.value === 'schema' ? this.#schemas[this.schema.value] : undefined;
    }

    get #hasItsSchema() {
        const { schema } = this.#begun;
        return Boolean(schema) && this.#chosen === schema && [schema.typeName, ''].includes(this.message.value);
    }

    /** Takes from the topic's records what neither the original nor the user has decided. Without a sample the form asks. */
    adopt({ forms, isFree } = { forms: [], isFree: false }) {
        const seen = forms.filter(form => formatOf(form) === 'schema' && !this.#schemas.some(known => nameOf(known) === nameOf(form)));
        this.#schemas.push(...seen);

        // Versions of one type follow each other, so the newest record decides among them.
        const types = new Set(seen.map(form => `${form.format} ${form.typeName ?? form.schemaId}`));
        const isUserChoice = this.#isChosen && this.format.value === 'schema';
        this.#listSchemas(this.#begun.schema || isUserChoice ? this.schema.value : ['subject', '0'][types.size] ?? '');
        const formats = new Set(forms.map(formatOf));
        this.#usualFormat = formats.size === 1 ? [...formats][0] : isFree ? 'text' : '';
        if (!this.#begun.format && !this.#isChosen) this.format.value = this.#usualFormat;
    }

    /** The arguments of the calls. Throws what the user must still choose or correct. */
    parameters() {
        const name = this.#name;
        if (this.isKept) return { [name]: this.#original[name] };
        if (this.isNull) return { [name]: null };
        if (!this.format.value) throw undecided(this.#labels[1]);
        const bytes = encode(withLineEnds(this.#begun.text, this.text.value), this.format.value);
        if (this.format.value !== 'schema') return { [name]: bytes };
        if (!this.schema.value) throw undecided(this.#labels[2]);
        if (this.schema.value === 'subject' && !this.subject.value) throw undecided(this.#labels[3]);
        const chosen = this.#chosen;
        return {
            [name]: bytes,
            [`${name}Subject`]: chosen ? undefined : this.subject.value.trim(),
            [`${name}SchemaId`]: chosen?.schemaId,
            [`${name}SchemaGuid`]: chosen?.schemaGuid,
            [`${name}InHeader`]: chosen?.isSchemaInHeader,
            [`${name}Message`]: this.message.value || (chosen?.format === 'Protobuf' ? chosen.typeName : undefined),
            [`${name}Original`]: this.#hasItsSchema && !this.anew.firstChild.checked ? this.#original[name] : undefined,
        };
    }

    /** Message types belong to one schema, so they are listed anew after the control that was changed has chosen another. */
    showControls(changed) {
        // Whoever types a value does not mean to delete the key.
        if (changed === this.text && this.text.value !== '' && this.format.value === 'null') this.format.value = this.#usualFormat;
        if ([this.format, this.schema, this.subject].includes(changed)) fill(this.message);
        const isEncoded = this.format.value === 'schema';
        showControl(this.schema, isEncoded && this.#schemas.length > 0);
        showControl(this.subject, isEncoded && this.schema.value === 'subject');
        showControl(this.message, isEncoded && this.message.length > 0);
    }

    /** Takes the broker's preview of the schema, and gives what stands in the way of sending. */
    take(preview) {
        if (preview?.messages.length > 1 && this.message.length === 0) {
            fill(this.message, h('option', { value: '' }, t('Choose…')),
                preview.messages.map(value => h('option', { value, selected: value === preview.typeName }, value)));
        }
        if (preview?.isLossy) this.anew.hidden = false;
        this.showControls();
        if (preview?.messages.length > 1 && !preview.typeName) return undecided(this.#labels[4]);
        return preview?.problem && new Error(preview.problem);
    }

    describe(preview) {
        const schema = preview ?? this.#chosen;
        const how = this.isNull ? 'null' : schema ? nameOf(schema) : this.format.selectedOptions[0].text;
        return `${this.#labels[0]}: ${how}${this.isKept ? ` (${t('unchanged')})` : ''}`;
    }

    #listSchemas(chosen) {
        const choices = [
            ['', t('Choose…')], ...this.#schemas.map((form, at) => [at, nameOf(form)]), ['subject', t('Latest version of a subject')],
        ];
        fill(this.schema, [...select('', choices, chosen).children]);
        this.schema.value = chosen;
    }
}
