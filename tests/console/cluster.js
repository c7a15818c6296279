// A read-only console on three nodes of which one stops, in the dark, in a narrow window and in other languages. Arguments: nine ports.
const assert = require('node:assert/strict');
const { connected, openBrowser, play, startBroker } = require('./stage.js');

play(async ports => {
    const ids = [1, 2, 3];
    const voters = ids.map(id => `${id}@127.0.0.1:${ports[id * 3 - 2]}`);
    const [first, , third] = await Promise.all(ids.map(id =>
        startBroker(ports.slice(id * 3 - 3), { 'node.id': id, 'controller.quorum.voters': voters, 'console.mode': 'read' })));
    const admin = await connected(first.client().admin());
    const topics = [{ topic: 'orders', numPartitions: 3, replicationFactor: 3 }, { topic: 'logs', numPartitions: 3, replicationFactor: 1 }];
    await admin.createTopics({ topics, waitForLeaders: false });
    const producer = await connected(first.client().producer());
    await producer.send({ topic: 'logs', messages: ids.map(id => ({ partition: id - 1, value: `line ${id}` })) });
    const transaction = await (await connected(first.client().producer({ transactionalId: 'shop' }))).transaction();
    const traceparent = `00-${'4b'.repeat(16)}-${'f0'.repeat(8)}-01`;
    await transaction.send({ topic: 'orders', messages: [{ value: 'withdrawn', headers: { traceparent } }] });
    await transaction.abort();

    const { page, visit, sees, follow, press, choose, look } = await openBrowser();
    await visit(`${first.url}/console/#/t/orders?from=live`);
    await sees('aborted its transaction');
    await follow('0');
    await follow(traceparent);
    await sees('1 found, 2 of 2 searched');
    await visit(`${first.url}/console/#/t/logs`);
    await sees('3 shown');
    await sees('Read-only');
    assert.equal(await page.getByRole('button', { name: /Send|Delete|Add/ }).count(), 0);
    await press('Preferences');
    await choose('Theme', 'Dark');
    await choose('Time zone', 'UTC');
    await press('Save');
    await sees('Time (UTC)');
    await follow('Overview');
    await third.stop('SIGTERM');
    for (const text of ['are down. Node 3', 'write them. logs', /not in sync. .*orders/, 'or behind. Node 3']) {
        await sees(text);
    }
    await look('degraded');
    await page.setViewportSize({ width: 390, height: 800 });
    await follow('logs');
    await follow('Messages');
    await sees('2 shown');
    await sees('cannot be read now');
    await look('messages-narrow');
    await follow('Topics');
    await press('Preferences');
    await choose('Language', 'Deutsch');
    await press('Save');
    await sees('Nicht synchron');
    await look('topics-narrow');
    await press('Ansicht');
    await choose('Sprache', '中文');
    await press('Speichern');
    await follow('概览');
    await first.stop('SIGKILL');
    await sees('Broker 没有响应');
    await look('overview-narrow');
});
