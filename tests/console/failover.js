// Three voters: a topic is replayed and emptied while a leader fails, and a quota is saved without a controller. Arguments: nine ports.
const assert = require('node:assert/strict');
const { connected, openBrowser, play, startBroker, until } = require('./stage.js');

const ids = [1, 2, 3];
const count = 12_000;

async function ask(url, name) {
    const response = await fetch(`${url}/console/api/${name}`);
    return response.ok ? response.json() : {};
}

const logsOf = async (url, topic) => (await ask(url, `topic?topic=${topic}`)).logs ?? [];

async function keysIn(url, topic) {
    const keys = [];
    for (let cursor, left = 1; left > 0;) {
        const step = await (await fetch(`${url}/console/api/records/export`,
            { method: 'POST', headers: { 'X-Kafka-Console': '1' }, body: JSON.stringify({ topic, from: 'oldest', cursor }) })).json();
        keys.push(...step.records.map(record => record.key));
        ({ cursor, left } = step);
    }
    return keys;
}

/** Node 3 leads a partition of the source and one of the target, and hangs from the second step on. */
async function replaysEachMessageOnce({ page, visit, sees, press, type, choose, named }, [{ url }, , third]) {
    await visit(`${url}/console/#/t/dead`);
    await press('Replay all');
    await type('To topic', 'orders');
    await press('Count');
    await sees('Messages to copy: 12,000.');
    await choose('Partitioner', 'Java (murmur2)');
    let steps = 0;
    await page.route('**/records/replay', route => {
        if (++steps === 2) process.kill(third.pid, 'SIGSTOP');
        return route.continue();
    });
    await press('Replay');
    const done = page.locator('dialog .notice.good');
    await until(async () => {
        await done.or(named('button', 'Continue')).waitFor();
        // It stops while a partition of the source has no leader.
        return await done.isVisible() || press('Continue');
    });
    assert.match(await page.locator('dialog').innerText(), /Copied 12,000 of 12,000 messages to orders.\s+Close$/);
    assert.ok((await logsOf(url, 'orders')).every(log => log.leader !== 3));
    await press('Close');
    process.kill(third.pid, 'SIGCONT');
    await until(async () => (await logsOf(url, 'orders')).filter(log => log.inSync.length === 3).length === 3);
    const keys = await keysIn(url, 'orders');
    assert.deepEqual([keys.length, new Set(keys).size], [count, count]);
}

/** Node 2 hangs as the button is pressed. On a slow machine, its successor may lead before the call has arrived. */
async function emptiesOrSaysThatItHasNot({ page, visit, press, type }, [{ url }, second]) {
    const left = async () => (await ask(url, 'topic?topic=orders')).records;
    await visit(`${url}/console/#/t/orders/partitions`);
    await press('Empty topic');
    await type('Type “orders” to confirm', 'orders');
    process.kill(second.pid, 'SIGSTOP');
    const [response] = await Promise.all([page.waitForResponse('**/records/delete'), press('Delete')]);
    await until(async () => (await logsOf(url, 'orders')).filter(log => log.leader !== null && !log.inSync.includes(2)).length === 3);
    if (!response.ok()) {
        const account = await page.getByRole('alert').innerText();
        const [, deleted = 0] = /so nothing was deleted|^(\d+) of 12000 messages were deleted/.exec(account) ?? assert.fail(account);
        await until(async () => await left() === count - deleted);
        await press('Delete');
    }
    await page.locator('dialog').waitFor({ state: 'detached' });
    await until(async () => await left() === 0);
}

async function doubtsChangeWithoutController({ visit, sees, press, type }, [{ url }, , third]) {
    await visit(`${url}/console/#/security/quotas`);
    await press('Set quota');
    await type('User', 'importer');
    await type('Value', '1000');
    process.kill(third.pid, 'SIGSTOP');
    await press('Save');
    await sees('There is no active controller: start a majority of the voters. The change may still take effect.');
}

play(async ports => {
    const shared = {
        'controller.quorum.voters': ids.map(id => `${id}@127.0.0.1:${ports[id * 3 - 2]}`),
        'broker.session.timeout.ms': 6000,
        'broker.heartbeat.interval.ms': 500,
    };
    const [browser, ...brokers] =
        await Promise.all([openBrowser(), ...ids.map(id => startBroker(ports.slice(id * 3 - 3), { 'node.id': id, ...shared }))]);
    for (const topic of ['dead', 'orders']) {
        brokers[0].tool('topics', '--create', '--topic', topic, '--replica-assignment', '1:2:3,2:3:1,3:1:2');
    }
    const producer = await connected(brokers[0].client().producer());
    for (let first = 0; first < count; first += 1000) {
        const messages = Array.from({ length: 1000 }, (_, at) => ({ key: `${first + at}`, value: 'x'.repeat(600) }));
        await producer.send({ topic: 'dead', messages });
    }
    await producer.disconnect();
    for (const step of [replaysEachMessageOnce, emptiesOrSaysThatItHasNot, doubtsChangeWithoutController]) await step(browser, brokers);
});
