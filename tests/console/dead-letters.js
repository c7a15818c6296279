// A dead-letter topic with CloudEvents: searched by date, shown in columns, exported whole, and replayed.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const { connected, openBrowser, play, startBroker, until } = require('./stage.js');

const count = 12_000;
const stack = 'java.lang.IllegalStateException: no stock\r\n\tat shop.Orders.place(Orders.java:17)\r\n\tat shop.Main.run(Main.java:3)';

// Values, and their cells in a CSV file.
const cells = [
    [-40, '-40'], [-12.5, '-12.5'], [-1e-7, '-1e-7'], ['-3', '-3'], ['Müller 订单', 'Müller 订单'],
    ['-1+A1', '\'-1+A1'], ['-1e1e', '\'-1e1e'], ['+49301234', '\'+49301234'], ['-1\n=A1', '\'-1\n=A1'],
];

// Half an hour before and after midnight in Berlin, where the browser is.
const timeOf = id => Date.parse(id < 100 ? '2025-12-30T22:30:00Z' : '2025-12-30T23:30:00Z');
const eventOf = id => ({
    key: `order-${id}`,
    value: JSON.stringify({ specversion: '1.0', source: '/shop', pad: 'x'.repeat(id ? 400 : 3000), data: { id, note: '=1+1', stack } }),
    headers: { exception: stack },
    timestamp: timeOf(id),
    partition: id % 2,
});

async function search({ type, press, page }, where) {
    await type('Filter by field', where);
    await press('Search');
    await page.getByText(/^[\d,]+ found/).waitFor();
}

async function searchAndShow(browser, url) {
    const { page, visit, sees, press, type, look } = browser;
    await visit(`${url}/console/#/t/dead?from=oldest`);
    await search(browser, 'timestamp < "2025-12-31" && value.data.id >= 97');
    await sees(/^3 found, ([\d,]+) of \1 searched/);
    await search(browser, 'value.data.id < 0');
    await sees('Messages that could not be evaluated: 2.');
    await look('unevaluated');
    await press('Show them');
    await sees('The value is binary, and names no schema.');
    await sees('not json');
    await look('unevaluated-shown');
    await type('Filter by field', 'timestamp > "yesterday"');
    await press('Search');
    await sees('cannot be evaluated. Compare it');

    await type('Until', '2025-12-31T00:00');
    await search(browser, '');
    await press('Columns');
    await page.getByLabel('value.data.note').check();
    await type('Other fields', 'data.id');
    await press('Save');
    await sees('data.id is no field');
    await type('Other fields', 'value.data.id');
    await look('columns-form');
    await press('Save');
    await until(() => page.url().includes('columns='));
    await page.reload();
    await page.getByRole('columnheader', { name: 'value.data.id' }).waitFor();
    const first = page.getByRole('row').filter({ has: page.getByText('order-0', { exact: true }) });
    assert.deepEqual((await first.locator('td').allTextContents()).slice(-2).map(text => text.trim()), ['=1+1', '0']);
    await look('columns');
}

async function exportAll({ page, visit, press }, url) {
    async function saved(format) {
        const [download] = await Promise.all([page.waitForEvent('download'), press(`Save as ${format}`)]);
        return fs.readFileSync(await download.path(), 'utf8');
    }

    const lines = (await saved('CSV')).trimEnd().split(/\r\n(?=\d)/);
    assert.equal(lines.length, 1 + 100);
    assert.match(lines[0], /,"value.data.note","value.data.id"$/);
    assert.match(lines[1], /,"'=1\+1","0"$/);
    await visit(`${url}/console/#/t/amounts?from=oldest&columns=value.a`);
    await page.reload();
    const amounts = await saved('CSV');
    assert.ok(amounts.startsWith('\uFEFFpartition,'));
    assert.deepEqual(amounts.trimEnd().split('\r\n').slice(1).map(line => line.split(',').at(-1)), cells.map(([, cell]) => `"${cell}"`));
    await visit(`${url}/console/#/t/dead?text=specversion`);
    await page.reload();
    assert.equal(new Set(JSON.parse(await saved('JSON')).map(row => JSON.parse(row.value).data.id)).size, count);
}

async function replayAll({ page, visit, sees, press, type, choose, look }, { url, admin, producer }) {
    const written = async () => (await admin.fetchTopicOffsets('orders')).reduce((sum, { high }) => sum + Number(high), 0);
    await press('Replay all');
    await type('To topic', 'dead');
    await press('Count');
    await sees('needs another topic');
    await type('To topic', 'orders');
    await press('Count');
    await sees('Messages to copy: 12,000.');
    await producer.send({ topic: 'dead', messages: [eventOf(count)] });
    await press('Replay');
    await sees('Choose “Partitioner”');
    await look('replay-count');
    await choose('Partitioner', 'Java (murmur2)');

    // The first step waits until the user has pressed the button.
    let release;
    const stopped = new Promise(done => release = done);
    await page.route('**/records/replay', route => stopped.then(() => route.continue()));
    await press('Replay');
    await press('Stop');
    release();
    await sees('Everything before these offsets is copied');
    const part = await written();
    assert.ok(part > 0 && part < count, `${part}`);
    await sees(`Copied ${part.toLocaleString('en-US')} of 12,000 messages to orders.`);
    await look('replay-stopped');
    await press('Continue');
    await sees('Copied 12,000 of 12,000 messages to orders.');
    await press('Close');
    assert.equal(await written(), count);

    await visit(`${url}/console/#/t/dead/1/0`);
    await press('Replay');
    await type('To topic', 'orders');
    await press('Count');
    await sees('Messages to copy: 1.');
    await press('Replay');
    await sees('Copied 1 of 1 messages to orders.');
    await press('Close');
}

async function readOnPhone({ page, visit, sees, look }, url) {
    const trace = await page.getByRole('cell', { name: 'IllegalStateException' }).innerText();
    assert.equal(trace, stack.replaceAll('\r', ''));
    assert.match(await page.getByRole('group', { name: 'Value' }).innerText(), /no stock\\r\\n\n\\tat shop/);
    await look('stack-trace');
    await page.setViewportSize({ width: 360, height: 740 });
    await visit(`${url}/console/#/t/dead?columns=value.data.id,value.data.note`);
    await sees('50 shown');
    await look('columns-phone');
}

play(async ports => {
    const [broker, browser] = await Promise.all([startBroker(ports, { 'log.retention.ms': -1 }), openBrowser()]);
    const [admin, producer] = await Promise.all([connected(broker.client().admin()), connected(broker.client().producer())]);
    await admin.createTopics({ topics: [{ topic: 'dead', numPartitions: 2 }, { topic: 'orders', numPartitions: 3 }] });
    await admin.createTopics({ topics: [{ topic: 'amounts', numPartitions: 1 }] });
    await producer.send({ topic: 'amounts', messages: cells.map(([a]) => ({ value: JSON.stringify({ a }) })) });
    for (let first = 0; first < count; first += 1000) {
        await producer.send({ topic: 'dead', messages: Array.from({ length: 1000 }, (_, at) => eventOf(first + at)) });
    }
    await producer.send({ topic: 'dead', messages: [{ value: 'not json' }, { value: Buffer.from([255, 0, 1]) }] });
    await searchAndShow(browser, broker.url);
    await exportAll(browser, broker.url);
    await replayAll(browser, { url: broker.url, admin, producer });
    await readOnPhone(browser, broker.url);
});
