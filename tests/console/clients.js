// Who floods the cluster: two producers on three nodes, of which one then stops. Arguments: nine ports.
const assert = require('node:assert/strict');
const { setTimeout: pause } = require('node:timers/promises');
const { connected, openBrowser, play, startBroker, until } = require('./stage.js');

/** Sends until the returned function is called. */
async function keepSending(broker, clientId, bytes, pauseMs) {
    const producer = await connected(broker.client({ clientId }).producer());
    const send = () => producer.send({ topic: 'orders', messages: [{ value: Buffer.alloc(bytes) }] });
    await send();
    let isStopped = false;
    const sending = (async () => {
        for (; !isStopped; await pause(pauseMs)) await send();
    })();
    return () => {
        isStopped = true;
        return sending;
    };
}

play(async ports => {
    const ids = [1, 2, 3];
    const voters = ids.map(id => `${id}@127.0.0.1:${ports[id * 3 - 2]}`);
    const [{ page, visit, named, sees, press, look }, first, , third] = await Promise.all([
        openBrowser(), ...ids.map(id => startBroker(ports.slice(id * 3 - 3), { 'node.id': id, 'controller.quorum.voters': voters }))]);
    const admin = await connected(first.client({ clientId: 'admin' }).admin());
    const replicaAssignment = [{ partition: 0, replicas: [1, 2] }, { partition: 1, replicas: [2, 1] }];
    await admin.createTopics({ topics: [{ topic: 'orders', replicaAssignment }], waitForLeaders: false });
    first.tool('configs', '--alter', '--entity-type', 'clients', '--entity-name', 'limited', '--add-config', 'producer_byte_rate=1');
    const limited = await connected(first.client({ clientId: 'limited' }).producer());
    await limited.send({ topic: 'orders', messages: [{ value: Buffer.alloc(10_000) }] });
    const stops = await Promise.all([keepSending(first, 'importer', 30_000, 100), keepSending(first, 'sensor', 100, 1000)]);

    const names = async () => (await page.locator('tbody td:first-child').allInnerTexts()).map(text => text.split('\n')[0]);
    const leads = name => until(async () => (await names())[0] === name);
    await visit(`${first.url}/console/#/clients`);
    await leads('importer');
    assert.deepEqual((await names()).sort(), ['admin', 'importer', 'limited', 'sensor']);
    assert.equal(await page.getByText('partial').count(), 0);
    await look('clients');
    await press('Throttled');
    await leads('limited');
    await named('checkbox', 'Show connections of the cluster itself').check();
    await sees('broker-2-fetcher-0');

    await third.stop('SIGKILL');
    await sees('These figures are partial. Missing brokers: 3.');
    await look('clients-partial');
    await page.setViewportSize({ width: 390, height: 800 });
    await sees('127.0.0.1');
    await look('clients-narrow');
    await Promise.all(stops.map(stop => stop()));
});
