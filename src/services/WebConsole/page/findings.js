// The list of kafka-broker doctor. Summaries are translated; details and remedies are the broker's English.
import { may } from './api.js';
import { commas, h, link, notice } from './dom.js';
import { clock, number } from './format.js';
import { t } from './texts.js';

function describe(finding) {
    const named = finding.topics.map(name => link(name, 't', name, 'partitions'));
    if (finding.moreTopics) named.push(`+${number(finding.moreTopics)}`);
    named.push(...finding.groups.map(name => link(name, 'g', name)));
    if (!finding.details.length) named.push(...finding.brokers.map(id => t('Node {0}', id)));
    return h(`div.notice.finding.${finding.severity === 'critical' ? 'bad' : 'warn'}`,
        h('p', h('strong', t(finding.summary)), ' ', commas(named), ' · ', t('seen since {0}', clock(finding.since))),
        finding.details.map(detail => h('p.plain', detail)),
        h('p.plain', finding.remedy, ' ', finding.command && h('code', finding.command)));
}

// A user who may not describe the cluster gets no finding about damage, but may know of it in the topics that they see.
function damageNotices(ranges) {
    const describeRange = range => h('span',
        link(range.topic, 't', range.topic, 'partitions'), ' ',
        t('partition {0}, offsets {1} to {2}', range.partition, range.first, range.last));
    return [
        ['bad', t('Records that this broker has lost to damage:'), ranges.filter(range => range.isLost)],
        ['warn', t('Damaged records on this broker that wait for a repair:'), ranges.filter(range => !range.isLost)],
    ].filter(([, , found]) => found.length)
        .map(([tone, sentence, found]) => notice(tone, h('strong', sentence), ' ', commas(found.map(describeRange))));
}

export function health(cluster) {
    const has = (...kinds) => cluster.problems.some(finding => kinds.includes(finding.kind));
    const notices = cluster.problems.map(describe);
    if (!has('damage', 'lostRecords')) notices.unshift(...damageNotices(cluster.damage));
    if (cluster.foreignController !== null) {
        const sentence = t('Topic rules and the balancer are off while controller {0} is active.', cluster.foreignController);
        notices.push(notice('warn', h('strong', sentence), ' ', t('It runs Apache Kafka.')));
    }
    if (!cluster.hasController && !has('noController')) notices.unshift(notice('bad', h('strong', t('No active controller responds.'))));
    if (notices.length > 0 || cluster.isPartial) return h('div.stack', notices);
    return h('div.stack.healthy', may('Describe') && may('DescribeConfigs')
        ? notice('good', h('strong', t('The cluster is healthy.')), ' ', t('All brokers are up and all replicas are in sync.'))
        : notice('faint', t('No problem was found in what you may see.')));
}
