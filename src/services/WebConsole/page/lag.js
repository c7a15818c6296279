// How a lag is shown when it is not the whole truth.
import { h, notice } from './dom.js';
import { number } from './format.js';
import { t } from './texts.js';

/** Whether a consumer without a commit reads the older messages depends on its auto.offset.reset, which the broker does not know. */
export const lagOf = ({ lag, olderLag }) => [number(lag), olderLag > 0 && h('small', t('and up to {0} older', number(olderLag)))];

export const atLeast = (text, isPartial) => isPartial ? h('span', { title: t('This figure is partial.') }, '≥ ', text) : text;

export const missingParts = ({ isPartial, isLimited }) => [
    isPartial && notice('warn', t('Not all brokers have responded, so groups may be missing and lags may be higher.')),
    isLimited && notice('faint', t('This covers only the groups and topics that you may see.')),
];
