// What can delete messages is asked first, and only what the page showed is changed. Arguments: three ports.
const assert = require('node:assert/strict');
const { connected, openBrowser, play, startBroker, until } = require('./stage.js');

const minuteMs = 60_000;
const entries = configs => Object.entries(configs).map(([name, value]) => ({ name, value }));

/** Saves a value, or without one goes back to the default. */
async function edit({ page, visit, press, type }, url, topic, name, value) {
    await visit(`${url}/console/#/t/${topic}/settings?filter=${name}`);
    await press(`Edit ${name}`);
    await (value === undefined ? page.getByLabel('Go back to the default').check() : type('Value', value));
    await press('Save');
}

async function asksBeforeEachLoss(browser, { url, admin }) {
    const compacted = { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '86400000', 'flush.messages': '1' };
    const tiered = { 'remote.storage.enable': 'true', 'remote.log.delete.on.disable': 'true' };
    await admin.createTopics({
        topics: [{ topic: 'prices', configEntries: entries(compacted) }, { topic: 'archive', configEntries: entries(tiered) }],
    });
    for (const [topic, name, value, question] of [
        ['prices', 'min.compaction.lag.ms', '1 h', 'Compaction deletes all but the newest message of each key'],
        ['prices', 'min.compaction.lag.ms', undefined, 'Compaction deletes all but the newest message of each key'],
        ['prices', 'delete.retention.ms', '1 h', 'Tombstones are deleted earlier'],
        ['prices', 'flush.messages', undefined, 'This weakens durability'],
        ['archive', 'remote.storage.enable', undefined, 'All messages in the remote store are deleted.'],
    ]) {
        await edit(browser, url, topic, name, value);
        await browser.sees(question);
        await browser.press('Cancel');
    }
    await edit(browser, url, 'prices', 'min.compaction.lag.ms', '2 d');
    await browser.sees('Saved min.compaction.lag.ms.');
}

async function countsOldMessagesBehindYoungOne(browser, { url, admin, producer }) {
    await admin.createTopics({ topics: [{ topic: 'imports' }] });
    const ages = [50, ...Array(99).fill(3 * 24 * 60)];
    await producer.send({ topic: 'imports', messages: ages.map(age => ({ value: 'row', timestamp: `${Date.now() - age * minuteMs}` })) });
    await edit(browser, url, 'imports', 'retention.ms', '1 h');
    await browser.sees('Messages are deleted once they are older than 1 hr. Messages that are already older: up to 99. Save again');
    await browser.look('retention-question');
    await browser.press('Cancel');
    await edit(browser, url, 'imports', 'retention.ms', '30 d');
    await browser.sees('Saved retention.ms.');
    await edit(browser, url, 'imports', 'retention.bytes', '0');
    await browser.sees(/Messages that are already beyond this size: up to 100 \([\d.]+ KiB\)/);
    await browser.look('size-question');
    await browser.press('Cancel');
}

async function takesEmptyFieldForDefault({ page, visit, sees, press, type }, { url, broker }) {
    const stored = () => String(broker.tool('configs', '--describe', '--entity-type', 'brokers', '--entity-default'));
    broker.tool('configs', '--alter', '--entity-type', 'brokers', '--entity-default', '--add-config', 'log.cleanup.policy=delete');

    // A link may have parameters that no call takes.
    await visit(`${url}/console/#/defaults?filter=log.cleanup.policy&utm_source=chat`);
    await sees('Set here');
    await press('Edit log.cleanup.policy');
    await type('Value', '');
    await press('Save');
    await page.locator('dialog').waitFor({ state: 'detached' });
    await until(() => !stored().includes('log.cleanup.policy'));
}

async function asksBeforeReplacingSubscription({ visit, sees, press, type, look }, { url }) {
    await visit(`${url}/console/#/clients/subscriptions`);
    for (const metrics of ['org.first', 'org.second']) {
        await press('Subscribe');
        await type('Name', 'all');
        await type('Metrics', metrics);
        await press('Save');
        await sees(metrics === 'org.first' ? metrics : 'A subscription with this name exists, and would be replaced.');
    }
    await look('subscription-question');
    await press('Save');
    await sees('org.second');
}

async function sparesNewerTopic({ page, visit, sees, press, type }, { url, admin, producer }) {
    const topic = 'renewed';
    const renew = async () => {
        await admin.deleteTopics({ topics: [topic] }).catch(() => {});
        await until(() => admin.createTopics({ topics: [{ topic }] }));
        await until(() => producer.send({ topic, messages: [{ value: 'new' }] }).catch(() => false));
    };
    const confirm = (title, name) => async () => {
        await press(title);
        await type(`Type “${name}” to confirm`, name);
    };
    const select = () => page.getByRole('checkbox', { name: `Select ${topic}` }).click();
    await renew();
    for (const [place, button, ...steps] of [
        [`t/${topic}`, 'Delete', confirm('Delete topic', topic), () => sees('All its messages are deleted. This cannot be undone.')],
        [`t/${topic}`, 'Delete', confirm('Empty topic', topic), () => sees('Disk space is freed after the next retention check')],
        [`t/${topic}`, 'Save', () => press('Add partitions')],
        [`t/${topic}`, 'Send', () => press('Send message'), () => type('Value', 'stale')],
        [`t/${topic}/settings?filter=max.message.bytes`, 'Save', () => press('Edit max.message.bytes')],
        ['topics', 'Delete', select, confirm('Delete topics', '1')],
        ['topics', 'Delete', select, confirm('Empty topics', '1')],
        ['topics', 'Save', select, () => press('Change replication factor'), () => type('Replicas', '1')],
    ]) {
        await page.goto('about:blank');
        await visit(`${url}/console/#/${place}`);
        for (const step of steps) await step();
        await renew();
        await press(button);
        await sees(`${topic} has been deleted since the page showed it`);
        assert.deepEqual((await admin.fetchTopicOffsets(topic)).map(log => [log.low, log.high]), [['0', '1']]);
    }
    await press('Cancel');
}

async function saysUntilWhenTopicIsKept({ visit, sees, press, type, look }, { url, broker, admin }) {
    broker.tool('cluster', 'config', 'delete.topic.keep.ms=86400000');
    await visit(`${url}/console/#/t/archive`);
    await press('Delete topic');
    await sees(/can undo this until \d{4}-\d\d-\d\d \d\d:\d\d, unless a disk fills up first. Messages in the remote store cannot be/);
    await look('delete-kept');
    await type('Type “archive” to confirm', 'archive');
    await press('Delete');
    await sees('Deleted archive.');
    await until(async () => !(await admin.listTopics()).includes('archive'));
}

play(async ports => {
    const tiering = {
        'remote.log.storage.system.enable': true,
        'remote.log.storage.manager.class.name': 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
        'rsm.config.dir': 'remote',
    };
    const [broker, browser] = await Promise.all([startBroker(ports, tiering), openBrowser()]);
    const [admin, producer] = await Promise.all([connected(broker.client().admin()), connected(broker.client().producer())]);
    const steps = [
        asksBeforeEachLoss, countsOldMessagesBehindYoungOne, takesEmptyFieldForDefault, asksBeforeReplacingSubscription, sparesNewerTopic,
        saysUntilWhenTopicIsKept,
    ];
    for (const step of steps) await step(browser, { url: broker.url, broker, admin, producer });
});
