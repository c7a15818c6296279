// Why a group lags: a partition without a commit, its member, and an open transaction. Then its offsets in one topic are deleted.
const assert = require('node:assert/strict');
const { connected, openBrowser, play, startBroker, until } = require('./stage.js');

const messages = (count, partition) => Array.from({ length: count }, () => ({ value: 'entry', partition }));

play(async ports => {
    const [broker, { page, visit, sees, press, choose, look }] = await Promise.all([
        startBroker(ports, { 'transaction.state.log.replication.factor': 1, 'transaction.state.log.min.isr': 1 }), openBrowser()]);
    const [admin, producer] = await Promise.all([connected(broker.client().admin()), connected(broker.client().producer())]);
    await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 2 }, { topic: 'ledger' }] });
    await producer.send({ topic: 'orders', messages: [...messages(5, 0), ...messages(1000, 1)] });
    const writer = await connected(broker.client().producer({ transactionalId: 'bookkeeper', transactionTimeout: 600_000 }));
    for (const end of ['commit', 'abort', undefined]) {
        const transaction = await writer.transaction();
        await transaction.send({ topic: 'ledger', messages: messages(2, 0) });
        await transaction[end]?.();
    }

    const consumer = await connected(broker.client({ clientId: 'billing-1' }).consumer({ groupId: 'billing', maxWaitTimeInMs: 200 }));
    await consumer.subscribe({ topics: ['orders', 'ledger'], fromBeginning: true });
    await consumer.run({ autoCommit: false, eachMessage: async () => {} });
    await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: '5' }, { topic: 'ledger', partition: 0, offset: '2' }]);
    await visit(`${broker.url}/console/#/g/billing`);
    await sees(/wait in ledger-0 for the transaction “bookkeeper”, which has been open for \d/);
    const cells = text => page.getByRole('row').filter({ hasText: text }).first().locator('td').allInnerTexts();
    const stuck = await cells('No commit');
    assert.deepEqual([stuck[1], stuck[4].trim(), stuck[6], stuck[7].split('\n')[0]], ['1', '0\nand up to 1,000 older', '–', 'billing-1']);
    const blocked = await cells('ledger');
    assert.equal(blocked[4], 'Open transaction 2\nand 2 aborted');
    assert.match(blocked[6], /ago$/);
    await look('group-lag');

    await press('Delete offsets');
    await choose('Topic', 'ledger');
    await press('Delete');
    await sees('may still read ledger: stop them first');
    await consumer.disconnect();
    await press('Delete');
    await sees('Deleted the offsets in ledger.');
    assert.deepEqual((await admin.fetchOffsets({ groupId: 'billing' })).map(({ topic }) => topic), ['orders']);

    await page.setViewportSize({ width: 320, height: 740 });
    await page.route('**/api/group', async route => {
        const json = await (await route.fetch()).json();
        await route.fulfill({ json: { ...json, group: { ...json.group, lag: 1_234_567_890_123 } } });
    });
    const figure = page.locator('dd', { hasText: '1,234,567,890,123' });
    await until(() => figure.isVisible());
    assert.ok(await figure.evaluate(element => element.offsetHeight < 30 && element.scrollWidth <= element.clientWidth));
    await look('group-phone');
});
