// One broker: #/b/ID for its directories and settings, #/b/ID/partitions for its replicas.
import { may, mayChange } from './api.js';
import { configList } from './configs.js';
import { address, badge, card, empty, h, heading, link, patch, tabs } from './dom.js';
import { size } from './format.js';
import { column, diskColumn, failedPart, figure, list, sortable, table } from './table.js';
import { t } from './texts.js';

const directories = rows => rows.length > 0 && card(t('Log directories'), table([
    column(t('Directory'), row => [
        h('code', row.path), ' ', row.hasFailed && badge(t('Offline'), 'bad'), row.isCordoned && badge(t('Cordoned'), 'warn'),
    ], 'wrap'),
    figure(t('Replicas'), 'replicas'),
    figure(t('Size'), 'bytes', size),
    diskColumn(),
], rows));

const role = row => row.isLeader ? badge(t('Leader'), 'good') : row.isInSync ? badge(t('Follower')) : badge(t('Not in sync'), 'warn');

const replicas = (view, broker) => list(view, {
    load: choices => view.ask('broker/replicas', { ...choices, broker }),
    columns: [
        sortable(column(t('Topic'), row => link(row.topic, 't', row.topic, 'partitions'), 'wrap'), 'name'),
        figure(t('Partition'), 'partition'),
        column(t('State'), role),
        sortable(figure(t('Size'), 'bytes', size)),
        column(t('Directory'), row => row.directory && h('code', row.directory), 'minor'),
    ],
    none: () => empty(t('This broker has no replicas')),
});

export default async function brokerPage(view, id, tab = may('DescribeConfigs') ? 'settings' : 'partitions') {
    const disks = h('div');
    await view.watch(async () => patch(disks, directories((await view.ask('broker/directories', { broker: id })).rows)));
    const content = tab === 'partitions' ? replicas(view, id) : configList(view, 'Broker', id, mayChange('AlterConfigs'));
    const titles = { ...may('DescribeConfigs') && { settings: t('Settings') }, partitions: t('Partitions') };
    return [
        heading(t('Broker {0}', id), link(t('Overview')), may('DescribeConfigs') && link(t('Cluster defaults'), 'defaults')),
        disks,
        tabs(t('Broker {0}', id), Object.entries(titles).map(([key, title]) => [title, address('b', id, key), key === tab])),
        await content.catch(failedPart),
    ];
}
