// What the console does not know, it does not show as zero or as fine. Arguments: three ports.
const assert = require('node:assert/strict');
const { connected, executable, openBrowser, outputOf, play, run, startBroker, until } = require('./stage.js');

const dayMs = 86_400_000;
const messages = (count, more) => Array.from({ length: count }, (_, at) => ({ value: `entry ${at}`, ...more }));
const figureOf = (page, name) => page.locator('.figures div').filter({ has: page.getByText(name, { exact: true }) }).locator('dd');
const shows = (page, name, text) => until(async () => await figureOf(page, name).innerText() === text);
const rowsOf = async (url, group) => (await (await fetch(`${url}/console/api/group?group=${group}`)).json()).rows ?? [];

async function transact(writer, topic, sent, end) {
    const transaction = await writer.transaction();
    await transaction.send({ topic, messages: sent });
    await transaction[end]?.();
}

async function countsSharesWithoutAcknowledgment({ page, visit, sees, press, choose }, { url, port, broker, producer }) {
    const consume = (group, topic) => run(
        executable, ['console-share-consumer', '--bootstrap-server', `127.0.0.1:${port}`, '--group', group, '--topic', topic,
            '--max-messages', '1']);
    broker.tool('configs', '--alter', '--group', 'idle', '--add-config', 'share.auto.offset.reset=earliest');
    const [worker, idle] = [consume('workers', 'jobs'), consume('idle', 'chores')];
    await until(async () => (await rowsOf(url, 'workers')).filter(row => row.committed === 0).length === 3);
    await until(async () => (await rowsOf(url, 'idle')).length === 1);
    await producer.send({ topic: 'jobs', messages: messages(1, { partition: 0 }) });
    await outputOf(worker);
    idle.child.kill('SIGTERM');
    await idle;
    await producer.send({ topic: 'jobs', messages: [1, 2].flatMap(partition => messages(400, { partition })) });
    await producer.send({ topic: 'chores', messages: messages(7) });

    await visit(`${url}/console/#/g/workers`);
    await shows(page, 'Lag', '800');
    assert.equal(await page.getByRole('link', { name: 'jobs' }).count(), 3);
    await visit(`${url}/console/#/g/idle`);
    await shows(page, 'Lag', '7');
    await press('Reset offsets');
    await choose('Move to', 'The end');
    await press('Preview');
    await sees('Messages skipped: 7.');
    await press('Reset offsets');
    await shows(page, 'Lag', '0');
}

async function skipsFirstMessage({ page, visit, sees, press, follow, look }, { url, broker, admin, producer }) {
    await producer.send({ topic: 'orders', messages: messages(3) });
    const consumer = await connected(broker.client().consumer({ groupId: 'fresh', maxWaitTimeInMs: 200 }));
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
    await consumer.run({ autoCommit: false, eachMessage: async () => {} });
    await until(async () => (await rowsOf(url, 'fresh')).length === 1);
    for (const [address, name] of [['', 'Lag'], ['t/orders/groups', 'Worst lag']]) {
        await visit(`${url}/console/#/${address}`);
        await figureOf(page, name).getByText('and up to 3 older').waitFor();
    }
    await follow('fresh');
    await shows(page, 'Behind by', '–');
    assert.equal(await page.locator('.badge.good').count(), 0);
    await press('Skip this message');
    await sees('entry 0');
    await sees('this assumes auto.offset.reset=earliest');
    await look('skip-first');
    await consumer.disconnect();
    await press('Skip');
    await sees('Messages skipped: 1.');
    assert.equal((await admin.fetchOffsets({ groupId: 'fresh', topics: ['orders'] }))[0].partitions[0].offset, '1');
}

async function showsAbortedMessages({ page, visit, look }, { url, admin, writer }) {
    await transact(writer, 'refunds', messages(3), 'abort');
    await admin.setOffsets({ groupId: 'audit', topic: 'refunds', partitions: [{ partition: 0, offset: '0' }] });
    await visit(`${url}/console/#/g/audit`);
    await shows(page, 'Lag', '0\nand 3 aborted');
    await shows(page, 'Behind by', '–');
    await look('group-aborted');
}

async function resetsToEventTime({ page, visit, sees, press, type, choose, look }, { url, admin, writer }) {
    // Noon in Berlin, where the browser is.
    const firstMs = Date.parse('2025-01-01T11:00:00Z');
    for (const day of [0, 1, 2]) await transact(writer, 'events', messages(2, { timestamp: firstMs + day * dayMs }), 'commit');
    await admin.setOffsets({ groupId: 'reports', topic: 'events', partitions: [{ partition: 0, offset: '0' }] });
    await until(async () => (await rowsOf(url, 'reports'))[0]?.committed === 0);
    await visit(`${url}/console/#/g/reports`);
    await press('Reset offsets');
    await choose('Move to', 'A time');
    await type('Time (Europe/Berlin)', '2025-01-03T00:00');

    // As if the broker had run out of time at the second transaction.
    await page.route('**/api/offsets/plan', async route => {
        const { offsets: [row] } = await (await route.fetch()).json();
        await route.fulfill({ json: { offsets: [{ ...row, offset: 3, timeMs: null, isUnfinished: true }] } });
    }, { times: 1 });
    await press('Preview');
    await sees('0 → 6');
    await sees('2025-01-03 12:00:00');
    await look('reset-time');
    await press('Cancel');
}

async function warnsOfConsumerWithoutMembership({ visit, sees, press, look }, { url, admin, writer }) {
    await transact(writer, 'ledger', messages(1));
    await admin.setOffsets({ groupId: 'assigned', topic: 'ledger', partitions: [{ partition: 0, offset: '0' }] });
    await until(async () => (await rowsOf(url, 'assigned'))[0]?.committed === 0);
    await visit(`${url}/console/#/g/assigned`);
    for (const action of ['Delete group', 'Delete offsets', 'Skip this message']) {
        await press(action);
        await sees('The group has committed within the last minute. Make sure that no consumer is running.');
        if (action === 'Skip this message') await sees('This message is in an open transaction.');
        await look(action.toLowerCase().replaceAll(' ', '-'));
        await press('Cancel');
    }
}

async function sortsAndMarksGroups({ page, sees, press, follow }) {
    await follow('Groups');
    await press('Behind by');
    await until(async () => await page.locator('tbody td').first().innerText() === 'reports');

    // The broker would mark the group only after a minute.
    await page.route('**/api/groups', async route => {
        const json = await (await route.fetch()).json();
        await route.fulfill({ json: { ...json, rows: json.rows.map(row => ({ ...row, state: 'Stable', isStuck: true })) } });
    });
    await press('Lag');
    await sees('Not advancing');
    assert.equal(await page.getByText('Stable').count(), 0);
    await page.unrouteAll({ behavior: 'wait' });
}

async function fitsLagOnGermanPhone({ page, visit, sees, look }, { url }) {
    await page.route(/api\/groups?$/, async route => {
        const json = await (await route.fetch()).json();
        const rows = json.rows.map(row => ({ ...row, lag: 1_234_567, olderLag: 0, abortedLag: 0, isStuck: true, isBeyondEnd: true }));
        await route.fulfill({ json: { ...json, rows } });
    });
    const isCut = lag => {
        const text = document.createRange();
        text.selectNodeContents(lag);
        const edge = lag.parentElement.querySelector('.buttons')?.getBoundingClientRect().left;
        return text.getBoundingClientRect().right > (edge ?? lag.closest('.scroll').getBoundingClientRect().right);
    };
    await page.evaluate(() => localStorage.setItem('kafka-console', '{"language":"de"}'));
    await page.setViewportSize({ width: 360, height: 740 });
    for (const [place, text] of [['groups', 'Offset außerhalb des Logs'], ['g/assigned', 'Nachricht überspringen']]) {
        await page.goto('about:blank');
        await visit(`${url}/console/#/${place}`);
        await sees(text);
        await look(`phone-${place.replace('/', '-')}`);
        assert.ok(!await page.locator('td', { hasText: '1.234.567' }).first().evaluate(isCut), place);
    }
}

async function refusesInItsOwnWords({ page, visit, sees, press }, { url }) {
    await visit(`${url}/console/#/b/99`);
    await sees('There is no broker 99.');
    await visit(`${url}/console/#/t/customers/partitions`);
    await press('Empty topic');
    await sees('Only a topic whose cleanup.policy includes delete can be emptied.');
    assert.equal(await page.locator('dialog input').count(), 0);
    await visit(`${url}/console/#/nodes`);
    await press('Maintenance');
    await press('Maintenance');
    await sees('“Also if a topic has no replica to spare” allows it.');
}

play(async ports => {
    const single = ['transaction.state.log', 'share.coordinator.state.topic']
        .flatMap(log => ['replication.factor', 'min.isr', 'num.partitions'].map(name => [`${log}.${name}`, 1]));
    const [broker, browser] =
        await Promise.all([startBroker(ports, { ...Object.fromEntries(single), 'log.retention.ms': -1 }), openBrowser()]);
    const [admin, producer] = await Promise.all([connected(broker.client().admin()), connected(broker.client().producer())]);
    await admin.createTopics({ topics: [
        ...['chores', 'orders', 'refunds', 'events', 'ledger'].map(topic => ({ topic })), { topic: 'jobs', numPartitions: 3 },
        { topic: 'customers', configEntries: [{ name: 'cleanup.policy', value: 'compact' }] },
    ] });
    const writer = await connected(broker.client().producer({ transactionalId: 'outbox', transactionTimeout: 600_000 }));
    const steps = [
        countsSharesWithoutAcknowledgment, skipsFirstMessage, showsAbortedMessages, resetsToEventTime, warnsOfConsumerWithoutMembership,
        sortsAndMarksGroups, refusesInItsOwnWords, fitsLagOnGermanPhone,
    ];
    for (const step of steps) await step(browser, { url: broker.url, port: ports[0], broker, admin, producer, writer });
});
