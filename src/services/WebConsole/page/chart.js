// Lines over time. A point is [time, value, value ...].
import { empty, h } from './dom.js';
import { clock, number, size } from './format.js';
import { t } from './texts.js';

const tones = ['accent', 'good'];
const canvas = { viewBox: '0 0 100 100', preserveAspectRatio: 'none' };

function line(points, index, low, high) {
    const [first, last] = [points[0][0], points.at(-1)[0]];
    const corners = points.map(point => [100 * (point[0] - first) / (last - first), 100 * (high - point[index + 1]) / (high - low)]);
    return [
        h(`polygon.${tones[index]}`, { points: `0,100 ${corners.join(' ')} 100,100` }),
        h(`polyline.${tones[index]}`, { points: corners.join(' ') }),
    ];
}

/** The ends of an axis, such that they and their middle are round numbers. */
function axis(least, most, base) {
    const step = 2 * base ** Math.floor(Math.log2(Math.max(1, (most - least) / 4)) / Math.log2(base));
    return [Math.floor(least / step) * step, (Math.floor(most / step) + 1) * step];
}

export function chart(title, points, { names = [], format = number, fromZero = true } = {}) {
    const legend = names.map((name, index) => h(`small.${tones[index]}`, `${['━', '╍'][index]} ${name}`));
    const frame = content => h('section.card', h('div.row.bar', h('h2.grow', title), legend), content);
    if (points.length < 2) return frame(empty(t('Measuring…'), t('The history begins with your visit and covers up to an hour.')));
    const values = points.flatMap(point => point.slice(1));
    const [low, high] = axis(fromZero ? 0 : Math.min(...values), Math.max(...values), format === size ? 2 : 10);
    const newest = points.at(-1).slice(1);
    return frame(h('div.chart.bar',
        h('small', [high, (high + low) / 2, low].map(value => h('span', format(value)))),
        h('svg', { ...canvas, role: 'img', 'aria-label': `${title}: ${newest.map(format).join('; ')}` },
            h('path', { d: 'M0 0H100M0 50H100M0 100H100' }), newest.map((_, index) => line(points, index, low, high))),
        h('small', h('span', clock(points[0][0])), h('span', clock(points.at(-1)[0])))));
}

export const sparkline = points => points.length < 2 ? null
    : h('svg.spark', { ...canvas, 'aria-hidden': 'true' }, line(points, 0, 0, Math.max(1, ...points.map(point => point[1]))));
