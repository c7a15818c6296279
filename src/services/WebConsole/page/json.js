// Indents and colours JSON.
import { h } from './dom.js';

const indentMax = 30;

/** A stack trace in a string gets its lines. They are not part of the text that is copied. */
const withBreaks = token => token.split(/(\\.)/).filter(Boolean).map(part => part === '\\n' ? [part, h('br')] : part);

/** Token by token, since parsing would round large numbers and drop repeated names. */
export function indent(json) {
    let depth = 0;
    const newLine = () => `\n${'  '.repeat(Math.min(depth, indentMax))}`;
    return json.match(/"(?:[^"\\]|\\.)*"|\{\}|\[\]|[{}[\],:]|[^\s{}[\],:]+/g).map((token, index, tokens) => {
        const opens = token === '{' || token === '[';
        const closes = token === '}' || token === ']';
        depth += opens - closes;
        if (opens || token === ',') return token + newLine();
        if (closes) return newLine() + token;
        if (token === ':') return ': ';
        return h('span', { class: tokens[index + 1] === ':' ? 'accent' : token[0] === '"' ? 'good' : 'warn figure' }, withBreaks(token));
    });
}

export const indentedText = json => indent(json).map(part => part.textContent ?? part).join('');
