// The page of a tiered topic: its sizes, what is not copied yet, and a record that is only in the remote store. Arguments: three ports.
const { connected, openBrowser, play, startBroker, until } = require('./stage.js');

play(async ports => {
    const broker = await startBroker(ports, {
        'remote.log.storage.system.enable': true,
        'remote.log.storage.manager.class.name': 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
        'rsm.config.dir': 'remote',
        'rlmm.config.remote.log.metadata.topic.num.partitions': 1,
        'remote.log.manager.task.interval.ms': 100,
        'log.initial.task.delay.ms': 0,
        'log.retention.check.interval.ms': 100,
    });
    const configs = ['remote.storage.enable=true', 'segment.bytes=1048576', 'local.retention.bytes=100000'];
    broker.tool('topics', '--create', '--topic', 'archive', ...configs.flatMap(config => ['--config', config]));

    // Four records fill a segment, so eight are remote and one is local.
    const producer = await connected(broker.client().producer());
    for (let offset = 0; offset < 9; offset++) {
        await producer.send({ topic: 'archive', messages: [{ key: `key-${offset}`, value: Buffer.alloc(250_000, 'text ') }] });
    }
    await until(() => String(broker.tool('get-offsets', '--topic', 'archive', '--time', '-4')).includes('archive:0:8'));

    const { page, visit, sees, look } = await openBrowser();
    await visit(`${broker.url}/console/#/t/archive/partitions`);
    await sees(/Local size\s*244(\.\d)? KiB\s*Remote size\s*1\.9 MiB\s*Messages not copied\s*1\s*Partitions/);
    await page.getByRole('row', { name: /244(\.\d)? KiB 1\.9 MiB 1$/ }).waitFor();
    await look('tiered');
    await visit(`${broker.url}/console/#/t/archive/0/1`);
    await sees('key-1');
});
