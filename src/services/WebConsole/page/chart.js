// Lines over time. A point is [time, value, value ...], and a value of null is a gap.
import { empty, h } from './dom.js';
import { clock, number, size } from './format.js';
import { t } from './texts.js';

const tones = ['accent', 'good'];
const canvas = { viewBox: '0 0 100 100', preserveAspectRatio: 'none' };

function line(points, index, low, high) {
    const [first, last] = [points[0][0], points.at(-1)[0]];
    const runs = [[]];
    for (const { 0: at, [index + 1]: value } of points) {
        if (value === null) runs.push([]);
        else runs.at(-1).push([100 * (at - first) / (last - first), 100 * (high - value) / (high - low)]);
    }
    return runs.filter(corners => corners.length > 0).map(corners => [
        h(`polygon.${tones[index]}`, { points: `${corners[0][0]},100 ${corners.join(' ')} ${corners.at(-1)[0]},100` }),
        // The first corner is doubled, so that a point between two gaps is drawn too.
        h(`polyline.${tones[index]}`, { points: [corners[0], ...corners].join(' ') }),
    ]);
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
    const values = points.flatMap(point => point.slice(1)).filter(value => value !== null);
    if (values.length === 0) return frame(empty(t('Not all brokers have responded.')));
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
