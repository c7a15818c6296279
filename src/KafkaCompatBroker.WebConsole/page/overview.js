import { session } from './api.js';
import { chart } from './chart.js';
import { badge, card, commas, figures, h, heading, link, notice, patch } from './dom.js';
import { clock, duration, number, size, time } from './format.js';
import { column, figure, table } from './table.js';
import { t } from './texts.js';

// Voters fetch twice a second.
const silentMsMax = 10_000;

const isAway = voter => (voter.silentMs ?? Infinity) > silentMsMax;

export default async function overviewPage(view) {
    const body = h('div.stack');
    await view.watch(async () => patch(body, describe(await view.ask('overview'))));
    return [heading(t('Overview'), t('Cluster {0}, seen from broker {1}', session.cluster, session.node)), body];
}

function describe(cluster) {
    const [, bytes, lag] = cluster.stock.at(-1);
    const knowsSizes = cluster.brokers.some(broker => broker.bytes !== null);
    return [
        health(cluster),
        figures([
            [t('Topics'), link(number(cluster.topics), 'topics')],
            [t('Partitions'), number(cluster.partitions)],
            [t('Groups'), link(number(cluster.groups), 'groups')],
            [t('Messages/s'), number(cluster.traffic.at(-1)?.[1])],
            [t('Lag'), number(lag)],
            [t('Size'), size(knowsSizes ? bytes : null)],
        ]),
        h('div.columns.charts',
            chart(t('Messages/s'), cluster.traffic, { names: [t('Written'), t('Committed')] }),
            chart(t('Lag'), cluster.stock.map(([at, , value]) => [at, value])),
            knowsSizes && chart(t('Size'), cluster.stock.map(point => point.slice(0, 2)), { format: size })),
        card(t('Brokers'), brokers(cluster.brokers)),
        cluster.voters && card(t('Controllers'), voters(cluster.voters)),
        cluster.warnings && card(t('Last warnings of this broker'), warnings(cluster.warnings)),
    ];
}

function health(cluster) {
    const sentences = {
        offline: ['bad', t('Topics with partitions that nobody can read or write:')],
        fenced: ['warn', t('Brokers that are down:')],
        silent: ['warn', t('Brokers that the console cannot reach:')],
        failedDirectory: ['bad', t('Brokers with a failed log directory:')],
        underReplicated: ['warn', t('Topics with replicas that are not in sync:')],
        fullDisk: ['warn', t('Brokers with less than a tenth of a disk free:')],
    };
    const notices = cluster.problems.map(problem => {
        const [tone, sentence] = sentences[problem.kind];
        const named = problem.topics.map(name => link(name, 't', name, 'partitions'));
        named.push(...problem.brokers.map(id => t('Broker {0}', id)));
        if (problem.moreTopics) named.push(`+${number(problem.moreTopics)}`);
        return notice(tone, h('strong', sentence), ' ', commas(named), ' · ', t('seen since {0}', clock(problem.since)));
    });
    notices.unshift(...damageNotices(cluster.damage));
    const away = cluster.voters?.filter(isAway).map(voter => t('Controller {0}', voter.id)) ?? [];
    if (away.length) notices.push(notice('warn', h('strong', t('Controllers that are down:')), ' ', commas(away)));
    if (cluster.foreignController !== null) {
        const sentence = t('Topic rules and the balancer are off while controller {0} is active.', cluster.foreignController);
        notices.push(notice('warn', h('strong', sentence), ' ', t('It runs Apache Kafka or an earlier release.')));
    }
    if (!cluster.hasController) notices.unshift(notice('bad', h('strong', t('No active controller responds.'))));
    return h('div.stack', notices.length ? notices
        : notice('good', h('strong', t('The cluster is healthy.')), ' ', t('All brokers are up and all replicas are in sync.')));
}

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

function brokers(rows) {
    const states = { running: [t('Running'), 'good'], fenced: [t('Down'), 'bad'], silent: [t('Unreachable'), 'warn'] };
    const opens = row => row.state === 'running' && session.may.includes('DescribeConfigs');
    const disk = ({ diskBytes, freeBytes }) => diskBytes
        && [h('progress', { max: diskBytes, value: diskBytes - freeBytes, 'aria-label': t('Disk') }), ' ', t('{0} free', size(freeBytes))];
    return table([
        column(t('Name'), row => opens(row) ? link(t('Broker {0}', row.id), 'b', row.id) : t('Broker {0}', row.id)),
        column(t('State'), row => badge(...states[row.state])),
        column(t('Address'), row => [row.address, ' ', row.rack && badge(row.rack)]),
        figure(t('Leader of'), 'leads'),
        figure(`${t('Written')}/s`, 'written'),
        figure(`${t('Committed')}/s`, 'consumed'),
        figure(t('Size'), 'bytes', size),
        column(t('Disk'), disk),
    ], rows);
}

const voters = rows => table([
    column(t('Name'), row => t('Controller {0}', row.id)),
    column(t('State'), row => row.isLeader ? badge(t('Active'), 'good') : isAway(row) ? badge(t('Down'), 'bad') : badge(t('Standby'))),
    figure(t('Lag'), 'lag'),
    figure(t('Silent for'), 'silentMs', duration),
], rows);

const warnings = rows => rows.length === 0 ? h('p.bar.faint', t('None since it started.')) : table([
    column(t('Time'), row => time(row.at)),
    column(t('Level'), row => badge(row.level, row.level === 'WARN' ? 'warn' : 'bad')),
    column(t('Text'), 'text', 'wrap.rest'),
], rows);
