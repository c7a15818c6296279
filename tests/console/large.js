// Every page at 5,000 topics, and a search through 1 GB; prints what they take. Arguments: three free ports.
const assert = require('node:assert/strict');
const { connected, openBrowser, play, startBroker } = require('./stage.js');

const areas = ['billing', 'catalog', 'delivery', 'payments', 'search'];
const range = (count, make) => Array.from({ length: count }, (_, index) => make(index));
const order = (id, note) => ({ key: `customer-${id % 977}`, value: JSON.stringify({ id, status: 'paid', total: id % 500 + 0.99, note }) });

async function timed(what, work, times = 1) {
    const taken = [];
    while (taken.length < times) {
        const began = performance.now();
        taken.push(Math.round(await work() ?? performance.now() - began));
    }
    console.log(`${what}: ${taken.join(', ')} ms`);
}

async function fill(broker) {
    const kafka = broker.client({ clientId: 'shop', requestTimeout: 120_000 });
    const admin = await connected(kafka.admin());
    const producer = await connected(kafka.producer());
    await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 4 }] });
    await producer.send({ topic: 'orders', messages: [order(0, 'the oldest has a needle')] });
    broker.tool('producer-perf-test', '--topic', 'orders', '--num-records', '1048576', '--record-size', '1024', '--throughput', '-1');
    for (const area of areas) {
        const topics = range(1000, index => ({ topic: `${area}.events.${index}` }));
        await admin.createTopics({ topics, waitForLeaders: false, timeout: 120_000 });
    }
    for (const [index, groupId] of areas.entries()) {
        const consumer = await connected(broker.client({ clientId: `${groupId}-1` }).consumer({ groupId }));
        await consumer.subscribe({ topic: 'orders' });
        await consumer.run({ eachBatch: async () => index > 1 && consumer.pause([{ topic: 'orders' }]) });
    }
    let id = 0;
    const send = () => producer.send({ topic: 'orders', messages: range(20 + id % 37, () => order(++id, 'leave it at the door')) });
    setInterval(() => send().catch(error => console.log(error.message)), 1000);
    await send();
}

async function measure({ page, sees, type, press, look }, url) {
    // In the page, since the way from there to here takes time of its own.
    const open = hash => page.evaluate(to => new Promise(done => {
        const began = performance.now();
        new MutationObserver(() => done(performance.now() - began)).observe(document.querySelector('main'), { childList: true });
        location.hash = to;
    }), hash);
    // A browser that has just started is busy with itself for a while; the pause also lets the picture of the cluster grow old.
    const load = async (path, read) => {
        await page.waitForTimeout(3100);
        await page.goto(url + path);
        return (await page.waitForFunction(read)).jsonValue();
    };
    await timed('for comparison, one line of text', () => load('/nothing', () => performance.getEntries()[0].duration), 3);
    await timed('first view', () => load('/console/', () => performance.getEntriesByName('shown')[0]?.startTime), 5);
    await timed('topics, after a pause in which the picture of the cluster grew old', async () => {
        await open('#/security');
        await page.waitForTimeout(3100);
        return open('#/topics');
    }, 5);
    await timed('topics, without', () => open('#/security').then(() => open('#/topics')), 5);
    await sees('1 to 50 of 5,001');
    await open('#/t/orders');
    for (const [word, count] of [['NEEDLE"', 1], ['not anywhere', 0], ['has a needle', 1]]) {
        await type('Search keys, values and headers', word);
        await timed('search through 1 GiB', () => press('Search').then(() => sees(new RegExp(`${count} found, (\\S+) of \\1 searched`))));
    }
    await look('search');
}

async function visit({ page, sees, follow, press, type, look }) {
    await follow('Topics');
    await press('Size');
    await sees('orders');
    await look('topics');
    await page.keyboard.press('/');
    await page.keyboard.type('pay 999');
    await press('Keep payments.events.999 at the top');
    await type('Filter', '');
    await sees(/★\s*payments.events.999.*☆\s*orders/);
    await follow('orders');
    await press('Show more');
    await sees('100 shown');
    await page.evaluate(() => scrollTo(0, 0));
    await look('messages');
    for (const name of ['Partitions', 'Groups', 'payments', 'Overview', 'Broker 1', 'Clients', 'Metrics', 'Subscriptions']) {
        await follow(name);
        assert.equal(await page.getByText(/cannot be shown|Try again/).count(), 0, name);
        await look(name.toLowerCase().replace(' ', '-'));
    }
    await press('Subscribe');
    await type('Name', 'everything');
    await press('Save');
    await sees('30 sec');
    await follow('Security');
    await follow('Quotas');
    await press('Set quota');
    await type('Client ID', '<default>');
    await type('Value', '1048576');
    await press('Save');
    await sees('1 MiB/s');
    await look('quotas');
    const files = await page.evaluate(() => performance.getEntries().filter(one => one.encodedBodySize && !one.name.includes('/api/'))
        .map(one => [one.name, one.encodedBodySize]));
    const bytes = [...new Map(files).values()].reduce((sum, size) => sum + size);
    console.log(`files of all pages: ${bytes} bytes`);
    assert.ok(bytes <= 60_000);
}

async function change({ page, sees, follow, press, type, choose }, url) {
    await page.goto(`${url}/console/#/t/orders`);
    for (const origin of ['From a time', 'From an offset']) {
        await choose('Order', origin);
        await sees('the oldest has a needle');
    }
    await page.goto(`${url}/console/#/t/billing.events.0/partitions`);
    await sees('Start offset');
    await press('Add partitions');
    await press('Save');
    await follow('1');
    await press('Delete topic');
    await press('Delete');
    await sees('That is not the name.');
    await type('Type “billing.events.0” to confirm', 'billing.events.0');
    await press('Delete');
    await sees('1 to 50 of 5,000');
    await press('Next');
    await sees('51 to 100 of 5,000');
    await page.goBack();
    await sees('There is no topic billing.events.0.');
    await page.goto(`${url}/console/#/clients/subscriptions`);
    await press('Remove');
    await press('Remove');
    await sees('No subscriptions');
}

play(async ports => {
    const broker = await startBroker(ports);
    await fill(broker);
    const browser = await openBrowser();
    await measure(browser, broker.url);
    await visit(browser);
    await change(browser, broker.url);
});
