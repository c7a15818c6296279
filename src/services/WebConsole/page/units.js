// Durations and sizes as people type them, such as "7 d" or "1.5 GiB".
import { t } from './texts.js';

const durations = new Map([
    ['ms', 1], ...['s', 'sec', 'second'].map(unit => [unit, 1000]), ...['min', 'minute'].map(unit => [unit, 60_000]),
    ...['h', 'hr', 'hour'].map(unit => [unit, 3_600_000]), ...['d', 'day'].map(unit => [unit, 86_400_000]),
    ...['w', 'week'].map(unit => [unit, 604_800_000]),
]);

const sizes = new Map([
    ['b', 1],
    ...[...'kmgt'].flatMap((prefix, at) => [[`${prefix}b`, 1000 ** (at + 1)], [`${prefix}ib`, 1024 ** (at + 1)]]),
]);

const unitsOf = name => name.endsWith('.ms') ? durations : /\.bytes(\.per\.second)?$/.test(name) ? sizes : null;

export const unitHint = name => unitsOf(name) === durations ? t('Milliseconds, or with a unit: 30 s, 15 min, 12 h, 7 d.')
    : unitsOf(name) === sizes ? t('Bytes, or with a unit: 500 MB, 2 GiB.') : null;

/**
 * The value of a property in Kafka's unit. Any other text stays as it is, for the broker to accept or to refuse.
 * Throws for a duration in m or M, because a retention of minutes that was meant as months would delete the topic's messages.
 */
export function withoutUnit(name, text) {
    const [, amount, unit = ''] = /^\s*(\d+(?:\.\d+)?)\s*([a-z]+)\s*$/.exec(text?.toLowerCase()) ?? [];
    if (unit === 'm' && unitsOf(name) === durations) {
        throw new Error(t('“{0}” could mean minutes or months. Write min for minutes, or d for days.', text.trim()));
    }
    const factor = unitsOf(name)?.get(unit) ?? (unit.length > 3 ? unitsOf(name)?.get(unit.replace(/s$/, '')) : undefined);
    const value = Math.round(amount * factor);
    return Number.isSafeInteger(value) ? String(value) : text;
}
