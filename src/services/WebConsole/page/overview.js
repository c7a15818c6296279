import { may, session } from './api.js';
import { chart } from './chart.js';
import { noteConsoles } from './consoles.js';
import { badge, card, figures, h, heading, link, patch } from './dom.js';
import { health } from './findings.js';
import { duration, number, size, time } from './format.js';
import { atLeast, lagOf, missingParts } from './lag.js';
import { column, diskColumn, figure, table } from './table.js';
import { t } from './texts.js';

// Voters fetch twice a second.
const silentMsMax = 10_000;

const isAway = voter => (voter.silentMs ?? Infinity) > silentMsMax;

export default async function overviewPage(view) {
    const body = h('div.stack');
    await view.watch(async () => {
        const cluster = await view.ask('overview');
        noteConsoles(cluster.brokers);
        patch(body, describe(cluster));
    });
    const defaults = may('DescribeConfigs') && link(t('Cluster defaults'), 'defaults');
    return [heading(t('Overview'), t('Cluster {0}, seen from broker {1}', session.cluster, session.node), defaults), body];
}

function describe(cluster) {
    const [, wholeBytes] = cluster.stock.at(-1);
    const knowsSizes = cluster.bytes !== null;
    const isPartial = cluster.isPartial || cluster.isLimited;
    return [
        health(cluster),
        missingParts(cluster),
        figures([
            [t('Topics'), link(atLeast(number(cluster.topics), cluster.isLimited), 'topics')],
            [t('Partitions'), atLeast(number(cluster.partitions), cluster.isLimited)],
            [t('Groups'), link(atLeast(number(cluster.groups), isPartial), 'groups')],
            [t('Messages/s'), number(cluster.traffic.at(-1)?.[1])],
            [t('Lag'), lagOf(cluster, isPartial)],
            [t('Size'), atLeast(size(cluster.bytes), knowsSizes && (wholeBytes === null || cluster.isLimited))],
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

function brokers(rows) {
    const states = { running: [t('Running'), 'good'], fenced: [t('Down'), 'bad'], silent: [t('Unreachable'), 'warn'] };
    const opens = row => row.state === 'running' && may('DescribeConfigs');
    const drains = { draining: t('Draining'), drained: t('Drained'), decommissioning: t('Decommissioning') };
    const state = row => [
        !((row.isInMaintenance || row.drain) && row.state === 'running') && [badge(...states[row.state]), ' '],
        row.drain && badge(drains[row.drain], 'warn'),
        row.isInMaintenance && badge(t('Maintenance'), 'warn'),
    ];
    return table([
        column(t('Name'), row => opens(row) ? link(t('Broker {0}', row.id), 'b', row.id) : t('Broker {0}', row.id)),
        column(t('State'), state),
        column(t('Address'), row => [row.address, ' ', row.rack && badge(row.rack)]),
        figure(t('Leader of'), 'leads'),
        figure(`${t('Written')}/s`, 'written'),
        figure(`${t('Committed')}/s`, 'consumed'),
        figure(t('Size'), 'bytes', size),
        diskColumn(),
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
    figure(t('Times'), 'count'),
    column(t('Text'), 'text', 'wrap.rest'),
], rows);
