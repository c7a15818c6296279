// Topics that are being copied, and deleted topics that can be restored.
import { card, h, notice, patch } from './dom.js';
import { ago, number, size, time } from './format.js';
import { column, figure, table } from './table.js';
import { t } from './texts.js';

export const copyNotice = copy => copy && notice('warn',
    copy.kind === 'Cluster' ? t('This topic is a mirror of {0} in the cluster {1}.', copy.topic, copy.cluster)
        : copy.kind === 'Backup' ? t('This topic is being restored from a backup of {0}.', copy.topic)
            : copy.kind === 'StrayLogs' ? t('This topic is being restored from stray logs of {0}.', copy.topic)
                : t('This topic is being restored from the deleted topic {0}.', copy.topic),
    ' ',
    copy.completeAt === null ? t('It has not been complete yet.') : t('It was last complete {0}.', ago(copy.completeAt)),
    ' ',
    t('Nothing else may write to it until this command has ended the copying:'),
    ' ',
    h('code', copy.kind === 'Cluster' ? 'kafka-broker mirror promote' : 'kafka-broker restore'));

/** Whether the deletion of these topics can be undone, and until when. */
export function wayBack(topics) {
    const keepMs = Math.min(...topics.map(topic => topic.keepMs));
    if (keepMs === 0) return t('This cannot be undone.');
    const kept = t('An administrator can undo this until {0}, unless a disk fills up first.', time(Date.now() + keepMs).slice(0, 16));
    return topics.some(topic => topic.losesRemote) ? `${kept} ${t('Messages in the remote store cannot be restored.')}` : kept;
}

export const afterEmptying = () => [
    t('This cannot be undone.'),
    t('Disk space is freed after the next retention check, by default within six minutes.'),
    t('The newest segment of each partition stays on disk until it is rolled or expires.'),
].join(' ');

const restoreCommand = name => `kafka-broker restore --deleted --topics '${name}'`;

/** A card that is there only while a deleted topic is kept. */
export async function deletedTopics(view) {
    const place = h('div');
    await view.watch(async () => {
        const { rows } = await view.ask('topics/deleted');
        patch(place, rows.length > 0 && card(t('Deleted topics'), table([
            column(t('Name'), 'name', 'wrap'),
            column(t('Deleted'), row => ago(row.deletedAt)),
            column(t('Kept until'), row => time(row.deadline).slice(0, 16)),
            column(t('Partitions'), row => `${number(row.keptPartitions)} / ${number(row.partitions)}`, 'number.minor'),
            figure(t('Size'), 'bytes', size),
            column(t('Restore with'), row => h('code', restoreCommand(row.name)), 'wrap'),
        ], rows)));
    });
    return place;
}
