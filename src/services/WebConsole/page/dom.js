// Builds elements. Strings only ever become text nodes, never markup.

const svgTags = ['svg', 'path', 'polyline', 'polygon'];

/** Characters that would hide or reorder what is around them are spelled out. */
const visible = text => text.replace(
    /(?![\n\t])[\p{Cc}\p{Bidi_Control}]/gu, found => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`);

const isGiven = value => value !== null && value !== undefined && value !== false;

const nodesOf = children => children.flat(Infinity).filter(child => isGiven(child) && child !== '')
    .map(child => child instanceof Node ? child : new Text(visible(String(child))));

/** h('a.faint', { href }, 'text'): the attributes may be left out, and children that are null or false are. */
export function h(selector, ...children) {
    const [tag, ...classes] = selector.split('.');
    const element = svgTags.includes(tag) ? document.createElementNS('http://www.w3.org/2000/svg', tag) : document.createElement(tag);
    const attributes = children[0]?.constructor === Object ? children.shift() : {};
    for (const [name, value] of Object.entries(attributes)) {
        if (typeof value === 'function') element[name] = value;
        else if (isGiven(value)) element.setAttribute(name, value === true ? '' : value);
    }
    element.classList.add(...classes.filter(Boolean));
    for (const node of nodesOf(children)) element.append(node);
    return element;
}

export const fill = (parent, ...children) => parent.replaceChildren(...nodesOf(children));

/**
 * What a node stands for. A control that has the focus, or is being pressed, must not turn into another. So data-key names the subject
 * of a row that has buttons, and a control that stays the same while its text or address changes.
 */
const meaningOf = node => node.dataset?.key ?? (node.nodeName === 'BUTTON' ? node.ariaLabel ?? node.textContent : node.href);

/** Like fill, but keeps the nodes that are there, and with them focus, selection and scrolling. Not for inputs. */
export function patch(parent, ...children) {
    const wanted = nodesOf(children);
    const present = [...parent.childNodes];
    present.slice(wanted.length).forEach(node => node.remove());
    wanted.forEach((node, index) => {
        const old = present[index];
        if (!old) parent.append(node);
        else if (old.nodeName !== node.nodeName || meaningOf(old) !== meaningOf(node)) old.replaceWith(node);
        else if (old instanceof Element) patchElement(old, node);
        else if (old.data !== node.data) old.data = node.data;
    });
}

function patchElement(old, element) {
    old.getAttributeNames().filter(name => !element.hasAttribute(name)).forEach(name => old.removeAttribute(name));
    for (const { name, value } of element.attributes) {
        if (old.getAttribute(name) !== value) old.setAttribute(name, value);
    }
    old.onclick = element.onclick;
    patch(old, [...element.childNodes]);
}

export const address = (...parts) => `#/${parts.map(encodeURIComponent).join('/')}`;

export const link = (text, ...parts) => h('a', { href: address(...parts) }, text);

/** The second half of a double click is no consent: it hits whatever the first has put under the pointer. */
export const isFirstClick = event => event.detail < 2;

export const button = (text, act, look = '', attributes = {}) =>
    h(`button.${look}`, { type: 'button', onclick: event => isFirstClick(event) && act(event), ...attributes }, text);

/** A button that stays where it is and undoes itself, so each click counts. */
export const toggle = (text, onclick, look, attributes = {}) => h(`button.${look}`, { type: 'button', onclick, ...attributes }, text);

export const badge = (text, tone = 'faint') => h(`span.badge.${tone}`, text);

export const notice = (tone, ...content) => h(`p.notice.${tone}`, content);

export const commas = items => items.map((item, index) => [index > 0 && ', ', item]);

export const heading = (title, above, ...actions) => h('div.row', h('div.grow', above && h('small', above), h('h1', title)), actions);

export const card = (title, ...content) => h('section.card', h('h2.bar', title), content);

export const empty = (title, text, action) => h('div.stack.empty', h('strong', title), h('p', text), action);

export const figures = pairs =>
    h('dl.columns.figures', pairs.map(([name, value]) => h('div.card.bar', h('dt', name), h('dd', value))));

/** Links of which one is the current: each is [text, href, isCurrent]. */
export const tabs = (label, links, look = '') => h(`nav.${look}`, { 'aria-label': label },
    links.map(([text, href, isCurrent]) => h('a', { href, 'aria-current': isCurrent && 'page' }, text)));

let toastTimer;

export function toast(...content) {
    const place = document.getElementById('toast');
    fill(place, content);
    clearTimeout(toastTimer);
    toastTimer = setTimeout(() => fill(place), 5000);
}
