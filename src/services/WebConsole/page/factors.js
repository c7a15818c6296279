// The question before a topic or a partition gets fewer replicas.
import { confirming } from './forms.js';
import { t } from './texts.js';

const questionOf = ({ details: { lowered, more } }) => [
    ...lowered.flatMap(({ name, before, after, stopsWrites }) => [
        t('{0} has {1} replicas, and would keep only {2}.', name, before, after),
        stopsWrites && t('That is its min.insync.replicas, so writes would stop whenever one of its brokers restarts.'),
    ]),
    more > 0 && t('Further topics that would lose replicas: {0}.', more),
    t('This weakens durability: a smaller failure can then lose acknowledged messages.'),
].filter(Boolean).join(' ');

export const confirmingFactor = (view, call) => confirming(view, call, questionOf);
