// Which partitioner a topic's producers use, as far as a sample of its records says.
import { h } from './dom.js';
import { t } from './texts.js';

const names = { Murmur2: 'Java (murmur2)', Crc32: 'librdkafka (CRC32)', Fnv1a: 'Sarama (FNV-1a)' };

/** Those that have put every key of the sample where it is: all of them if there is no key, or no sample. */
export const possiblePartitioners = sample =>
    sample?.partitioners.filter(({ explained }) => explained === sample.keys).map(({ name }) => name) ?? Object.keys(names);

export function partitionerOptions(sample) {
    const possible = possiblePartitioners(sample);
    const describe = name => sample?.keys > 0
        ? t('{0}, explains {1} of {2} keys', names[name], sample.partitioners.find(each => each.name === name).explained, sample.keys)
        : names[name];
    return [
        h('option', { value: '' }, t('Choose…')),
        Object.keys(names).map(value => h('option', { value, selected: String(possible) === value }, describe(value))),
    ];
}

export const undecided = label => new Error(t('The messages of this topic do not decide this. Choose “{0}”.', label));
