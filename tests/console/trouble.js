// The overview of a cluster in trouble: the finding on lag leads to its group, and a node that hangs is not shown as healthy.
const assert = require('node:assert/strict');
const { connected, openBrowser, play, startBroker, until } = require('./stage.js');

const group = 'billing/eu: lag 7';

async function linksToLaggingGroup({ visit, follow, named, look }, broker) {
    const [admin, producer] = await Promise.all([connected(broker.client().admin()), connected(broker.client().producer())]);
    await admin.createTopics({ topics: [{ topic: 'orders' }] });
    await producer.send({ topic: 'orders', messages: ['a', 'b'].map(value => ({ value, timestamp: String(Date.now() - 3_600_000) })) });
    const consumer = await connected(broker.client().consumer({ groupId: group, maxWaitTimeInMs: 200 }));
    await consumer.subscribe({ topics: ['orders'] });
    await consumer.run({ autoCommit: false, eachMessage: async () => {} });
    await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: '1' }]);

    await visit(`${broker.url}/console/`);
    await named('link', group).waitFor();
    await look('finding-lag');
    await follow(group);
    await named('heading', group).waitFor();
    await consumer.disconnect();
}

async function warnsWhileNodeHangs({ page, follow, named }, broker) {
    const banner = page.locator('#trouble');
    async function hang(meanwhile) {
        process.kill(broker.pid, 'SIGSTOP');
        await meanwhile();
        await until(() => page.clock.runFor(2000).then(() => banner.isVisible()));
        assert.equal(await banner.innerText(), 'The broker does not respond. What you see may be out of date.');
        process.kill(broker.pid, 'SIGCONT');
        await banner.waitFor({ state: 'hidden' });
    }

    await follow('Overview');
    await hang(() => {});

    // The previous page stays until the next one has loaded.
    await hang(() => named('link', 'Topics').click());
    await named('heading', 'Topics').waitFor();
}

play(async ports => {
    const [broker, browser] = await Promise.all([startBroker(ports), openBrowser()]);
    await browser.page.clock.install();
    for (const step of [linksToLaggingGroup, warnsWhileNodeHangs]) await step(browser, broker);
});
