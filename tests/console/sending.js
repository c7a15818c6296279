// Sending changes only what was edited, and takes its defaults from the topic's records.
const assert = require('node:assert/strict');
const { crc32 } = require('node:zlib');
const { connected, openBrowser, play, startBroker } = require('./stage.js');

const proto = `syntax = "proto3"; package shop;
message OrderPlaced { string order_id = 1; int32 quantity = 2; }
message OrderCancelled { string order_id = 1; }`;
const avro = (...fields) => JSON.stringify({ type: 'record', name: 'Payment', fields: [{ name: 'id', type: 'string' }, ...fields] });
const bytes = (...parts) => Buffer.concat(parts.map(part => Buffer.from(part)));
const framed = (id, ...parts) => bytes([0, 0, 0, 0, id], ...parts);
const long = number => Buffer.from(number.toString(16).padStart(16, '0'), 'hex');

async function stageOf(ports) {
    const registry = `http://127.0.0.1:${ports[3]}`;
    const [broker, browser] = await Promise.all([startBroker(ports, { 'schema.registry.listeners': registry }), openBrowser()]);
    const [admin, producer] = await Promise.all([connected(broker.client().admin()), connected(broker.client().producer())]);
    const headers = { 'Content-Type': 'application/json', 'Confluent-Accept-Unknown-Properties': 'true' };
    return {
        ...browser,
        open: path => browser.page.goto('about:blank').then(() => browser.visit(`${broker.url}/console/#/t/${path}`)),
        register: async (subject, schema, schemaType) => (await fetch(
            `${registry}/subjects/${subject}/versions`, { method: 'POST', headers, body: JSON.stringify({ schema, schemaType }) })).json(),
        async fill(topic, messages, numPartitions = 1) {
            await admin.createTopics({ topics: [{ topic, numPartitions }] });
            if (messages.length > 0) await producer.send({ topic, messages });
        },
        async edit(label, from, to) {
            const text = await browser.named('textbox', label).inputValue();
            assert.ok(text.includes(from), text);
            await browser.type(label, text.replace(from, to));
        },
        async send(topic) {
            await browser.press('Send');
            const [, partition, offset] = (await browser.page.getByText('Sent to partition').innerText()).match(/(\d+), offset (\d+)/);
            const query = new URLSearchParams({ topic, partition, offset });
            const sent = await (await fetch(`${broker.url}/console/api/record?${query}`)).json();
            const raw = text => text && Buffer.from(text, 'base64');
            return { ...sent, key: raw(sent.key), value: raw(sent.value), headers: sent.headers.map(each => [each.key, raw(each.value)]) };
        },
    };
}

async function keepsTypeAndHiddenParts({ register, fill, open, press, edit, sees, send, look, page }) {
    const { id, guid } = await register('events-value', proto, 'PROTOBUF');
    await register('events-value', proto.replace('= 1; }', '= 1; string reason = 2; }'), 'PROTOBUF');
    const unknownField = [0x78, 7], name = bytes([1], Buffer.from(guid.replaceAll('-', ''), 'hex'), [2, 2]);
    await fill('events', [
        { value: framed(id, [2, 2, 10, 4], 'A-17', unknownField) },
        { value: bytes([10, 4], 'B-17'), headers: { __value_schema_id: name } },
        { value: framed(id, [0, 16, 3, 10, 4], 'C-17') },
    ]);
    await open('events/0/0');
    await press('Send again');
    await edit('Value', 'A-17', 'A-1800');
    await sees(`Value: Protobuf shop.OrderCancelled, Schema ID ${id}`);
    await look('send-again');
    assert.deepEqual((await send('events')).value, framed(id, [2, 2, 10, 6], 'A-1800', unknownField));

    await open('events?text=order_id&where=value.order_id=="B-17"');
    await sees('{"order_id":"B-17"}');
    await open('events/0/1');
    await press('Send again');
    await edit('Value', 'B-17', 'B-18');
    const again = await send('events');
    assert.deepEqual([again.value, again.headers], [bytes([10, 4], 'B-18'), [['__value_schema_id', name]]]);

    // Its fields are not in the order of their numbers.
    await open('events/0/2');
    await press('Send again');
    await edit('Value', 'C-17', 'C-18');
    await press('Send');
    await sees('details that its JSON does not show');
    await page.getByRole('checkbox').check();
    assert.deepEqual((await send('events')).value, framed(id, [0, 10, 4], 'C-18', [16, 3]));

    await open('events');
    await press('Send message');
    await page.getByLabel('Value', { exact: true }).fill('{}');
    await press('Send');
    await sees('Choose “Schema of the value”');
}

async function keepsTextAndHeaders({ fill, open, press, edit, send }) {
    const headers = { 'a:b': ' padded ', 'trace': 'one\r\n\tat two', 'binary': Buffer.from([0, 255]), 'text': 'null', 'attempt': '1' };
    await fill('texts', [{ key: 'two\nlines', value: 'first\r\nsecond\nthird\r\n', headers, partition: 2 }], 3);
    await open('texts/2/0');
    await press('Send again');
    await edit('Value', 'second', '2nd');
    await edit('Headers', 'attempt: 1', 'attempt: 2');
    const sent = await send('texts');
    assert.deepEqual([sent.partition, String(sent.key), String(sent.value)], [2, 'two\nlines', 'first\r\n2nd\nthird\r\n']);
    assert.deepEqual(sent.headers, Object.entries({ ...headers, attempt: '2' }).map(([name, value]) => [name, Buffer.from(value)]));
}

async function followsTheTopic({ register, fill, open, press, type, choose, sees, send, look, page }) {
    const { id } = await register('payments-value', avro());
    await register('payments-value', avro({ name: 'total', type: 'int', default: 0 }));
    const partitionOf = key => crc32(key) % 6;
    const keys = [1, 2, 3, 4, 5, 6].map(long);
    await fill('payments', keys.map(key => ({ key, value: framed(id, [2], 'x'), partition: partitionOf(key) })), 6);
    await open('payments');
    await press('Send message');
    await type('Key', '77');
    await type('Value', '{"id":"y"}');
    await sees(`Value: Avro Payment, Schema ID ${id}`);
    await sees(`Partition: ${partitionOf(long(77))}`);
    await look('send-defaults');
    await page.setViewportSize({ width: 360, height: 740 });
    await look('send-phone');
    await page.setViewportSize({ width: 1280, height: 800 });
    const sent = await send('payments');
    assert.deepEqual([sent.key, sent.value, sent.partition], [long(77), framed(id, [2], 'y'), partitionOf(long(77))]);

    await register('fresh-value', avro());
    await fill('fresh', [], 6);
    await open('fresh');
    await press('Send message');
    await type('Key', 'customer-1');
    await type('Value', '{"id":"z"}');
    await press('Send');
    await sees('Choose “Value as”');
    await choose('Value as', 'JSON, encoded');
    await press('Send');
    await sees('Choose “Partitioner”');
    await look('send-asks');
    await choose('Partitioner', 'librdkafka (CRC32)');
    const first = await send('fresh');
    assert.deepEqual([first.value, first.partition], [framed(id, [2], 'z'), partitionOf('customer-1')]);
}

async function guessesNothingFromTombstones({ fill, open, press, type, choose, sees, send }) {
    await fill('restored', [{ key: 'a', value: 'first' }, { key: 'a', value: null }]);
    await open('restored/0/1');
    await press('Send again');
    await sees('Value: null');
    await type('Value', 'back');
    assert.equal(String((await send('restored')).value), 'back');

    await fill('deleted', [{ key: 'a', value: null }]);
    await open('deleted');
    await press('Send message');
    await type('Value', 'cafe');
    await press('Send');
    await sees('Choose “Value as”');
    await choose('Value as', 'Hex');
    assert.deepEqual((await send('deleted')).value, bytes([0xca, 0xfe]));
}

async function fitsOnLaptop({ register, fill, open, press, type, sees, look, named, page }) {
    // What a browser leaves of a screen of 1366 by 768.
    await page.setViewportSize({ width: 1366, height: 650 });
    const { id } = await register('refunds-value', avro());
    await fill('refunds', [{ key: 'line\n'.repeat(40), value: framed(id, [2], 'x'), headers: { source: 'web' } }]);
    await open('refunds');
    await page.locator('tbody a').first().click();
    await named('button', 'Close').waitFor();
    await look('record-laptop');
    await press('Close');
    await press('Send message');
    await type('Value', '{"id":"y"}');
    await sees('Value: Avro');
    await look('send-laptop');
    const [summary, buttons] = await Promise.all(['.summary', '.actions'].map(part => page.locator(`dialog ${part}`).boundingBox()));
    assert.ok(summary.y + summary.height <= buttons.y + 1, 'the buttons cover the summary');
}

play(async ports => {
    const stage = await stageOf(ports);
    const steps = [keepsTypeAndHiddenParts, keepsTextAndHeaders, followsTheTopic, guessesNothingFromTombstones, fitsOnLaptop];
    for (const step of steps) await step(stage);
});
