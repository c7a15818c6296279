// One record, whole.
import { mayChange } from './api.js';
import { bytesOf, hexOf, isJson, textOf, textOrHex } from './bytes.js';
import { address, button, h, link, notice, patch } from './dom.js';
import { saveButtons } from './export.js';
import { ago, size, time, unknown, zone } from './format.js';
import { sendMessage } from './send.js';
import { column, table } from './table.js';
import { t } from './texts.js';

// More makes a browser slow.
const shownBytesMax = 256 * 1024;
const indentMax = 30;

export function recordDetails(view, topic, record, ...actions) {
    const fact = (name, ...value) => h('div', h('dt', name), h('dd', value));
    const canSend = mayChange('Write', topic) && !topic.isInternal && !record.isCut && !record.isAbortMarker;
    return [
        h('dl.columns',
            fact(`${t('Time')} (${zone()})`, time(record.timestamp), record.timestamp >= 0 && h('p.faint', ago(record.timestamp))),
            fact(t('Size'), size(record.bytes)),
            fact(t('Compression'), record.compression),
            fact(t('Producer ID'), record.producerId ?? unknown, record.isTransactional && h('p.faint', t('in a transaction')))),
        field(t('Key'), record.key, record.isCut),
        field(t('Value'), record.value, record.isCut),
        record.headers.length > 0 && table([
            column(t('Headers'), header => h('code', header.key), 'wrap'),
            column(t('Value'), header => h('code', headerValue(topic, header)), 'wrap.rest'),
        ], record.headers),
        h('div.row',
            h('span.grow', link(t('Link to this message'), 't', topic.name, record.partition, record.offset)),
            saveButtons(view, topic.name, [record]),
            canSend && button(t('Send again'), () => sendMessage(view, topic, record)), actions),
    ];
}

/** A trace leads to its other messages in the topic. */
function headerValue(topic, header) {
    const text = textOrHex(header.value) ?? 'null';
    const trace = header.key === 'traceparent' && text.match(/^\w\w-([\da-f]{32})-/)?.[1];
    return trace ? h('a', { href: `${address('t', topic.name)}?text=${trace}` }, text) : text;
}

function field(title, base64, isCut) {
    if (base64 === null) return h('div.row', h('h3', title), h('code.faint', 'null'));
    const whole = bytesOf(base64);
    const bytes = whole.subarray(0, shownBytesMax);
    const text = textOf(base64, isCut);
    const asText = [t('Text'), () => new TextDecoder().decode(bytes)];
    const asHex = ['Hex', () => dump(bytes)];
    const forms = text === null ? [asHex, asText] : [asText, asHex];
    if (whole.length === bytes.length && isJson(text)) forms.unshift(['JSON', () => indent(text)]);
    const element = h('div.field');
    const show = chosen => patch(element,
        h('div.row', h('h3.grow', title),
            forms.map(form => button(form[0], () => show(form), 'quiet', { 'aria-pressed': String(form === chosen) }))),
        h('pre', { tabindex: 0 }, chosen[1]()),
        whole.length > bytes.length && notice('faint', t('Only the first {0} are shown.', size(bytes.length))));
    show(forms[0]);
    return element;
}

function dump(bytes) {
    const lines = [];
    for (let at = 0; at < bytes.length; at += 16) {
        const line = bytes.subarray(at, at + 16);
        const letters = String.fromCharCode(...line).replace(/[^ -~]/g, '.');
        lines.push(`${at.toString(16).padStart(6, '0')}  ${hexOf(line).padEnd(47)}  ${letters}`);
    }
    return h('span.dump', lines.join('\n'));
}

/** Token by token, since parsing would round large numbers and drop repeated names. */
function indent(json) {
    let depth = 0;
    const newLine = () => `\n${'  '.repeat(Math.min(depth, indentMax))}`;
    return json.match(/"(?:[^"\\]|\\.)*"|\{\}|\[\]|[{}[\],:]|[^\s{}[\],:]+/g).map((token, index, tokens) => {
        const opens = token === '{' || token === '[';
        const closes = token === '}' || token === ']';
        depth += opens - closes;
        if (opens || token === ',') return token + newLine();
        if (closes) return newLine() + token;
        if (token === ':') return ': ';
        return h('span', { class: tokens[index + 1] === ':' ? 'accent' : token[0] === '"' ? 'good' : 'warn' }, token);
    });
}
