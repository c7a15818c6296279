// A search finds the same messages in every time zone, and a CSV file has the exact bytes of random keys and values.
const assert = require('node:assert/strict');
const { createHash } = require('node:crypto');
const fs = require('node:fs');
const { connected, openBrowser, play, startBroker } = require('./stage.js');

const seed = Number(process.env.SEED ?? 1);
const pieces = ['\'', '=', '+', '-', '@', '1', ' ', '\t', '\r', '\n', '"', ',', 'ä', '＝', '\uFEFF'];

/** Null, bytes whose Base64 begins with a plus, other bytes, or a text of the characters that CSV and spreadsheets treat specially. */
function randomField(name) {
    const [kind, length, ...bytes] = createHash('sha256').update(`${seed} ${name}`).digest();
    const some = bytes.slice(0, length % 5);
    const text = Buffer.from(some.map(byte => pieces[byte % pieces.length]).join(''));
    return [null, Buffer.from([0xf8, ...some]), Buffer.from(some), text, text, text][kind % 6];
}

function parseCsv(text) {
    const rows = [[]];
    for (const [, quoted, plain, end] of text.matchAll(/(?:"((?:[^"]|"")*)"|([^",\r]*))(,|\r\n)/gy)) {
        rows.at(-1).push(quoted?.replaceAll('""', '"') ?? plain);
        if (end !== ',') rows.push([]);
    }
    return rows.slice(1, -1).map(cells => Object.fromEntries(rows[0].map((name, at) => [name, cells[at]])));
}

function bytesOf(cell, encoding) {
    assert.doesNotMatch(cell, /^\s*[=+@]/, `seed ${seed}`);
    const [, apostrophe, format] = /^(apostrophe\+)?(.*)$/.exec(encoding);
    return format === '' ? null : Buffer.from(cell.slice(apostrophe ? 1 : 0), format === 'text' ? 'utf8' : format);
}

async function exportsExactBytes({ page, visit, press }, { url, producer }) {
    const messages = Array.from({ length: 500 }, (_, at) => ({ key: randomField(`key ${at}`), value: randomField(`value ${at}`) }));
    await producer.send({ topic: 'bytes', messages });
    await visit(`${url}/console/#/t/bytes?from=oldest`);
    const [download] = await Promise.all([page.waitForEvent('download'), press('Save as CSV')]);
    const rows = parseCsv(fs.readFileSync(await download.path(), 'utf8'));
    assert.ok(rows.some(row => row.keyEncoding === 'apostrophe+base64'));
    const read = rows.map(row => ({ key: bytesOf(row.key, row.keyEncoding), value: bytesOf(row.value, row.valueEncoding) }));
    assert.deepEqual(read, messages, `seed ${seed}`);
}

async function keepsItsZone({ page, visit, sees, press, type, choose, look }, { url, producer }) {
    // Midnight in Berlin, where the browser is, lies between the first two.
    const times = ['2025-06-30T21:30:00.000Z', '2025-06-30T22:30:00.500Z', '2025-07-01T00:30:00.000Z'];
    await producer.send({ topic: 'dates', messages: times.map(at => ({ value: JSON.stringify({ at }), timestamp: Date.parse(at) })) });
    await visit(`${url}/console/#/t/dates`);
    await sees('3 shown');
    await type('Until', '2025-07-01T00:30');
    await press('Search');
    await sees('2 found, 3 of 3 searched');
    await type('Filter by field', 'timestamp >= "2025-07-01" && value.at >= "2025-07-01"');
    await press('Search');
    await sees('1 found, 3 of 3 searched');

    await press('Preferences');
    await choose('Time zone', 'UTC');
    await press('Save');
    await sees('The dates of this filter are in the zone Europe/Berlin.');
    await sees('1 found, 3 of 3 searched');
    await sees('2025-06-30 22:30:00.500');
    await look('filter-zone');

    await type('Filter by field', 'timestamp >= "2025-07-01"');
    await Promise.all([page.waitForResponse('**/api/records'), press('Search')]);
    await sees('1 found, 3 of 3 searched');
    await press('Use UTC');
    await sees('0 found, 3 of 3 searched');
    await visit(page.url().replace('zone=UTC', 'zone=Mars'));
    await sees('The zone Mars is unknown. The dates of this filter are in the zone UTC.');
    await sees('0 found, 3 of 3 searched');
}

async function keepsRepeatedHour({ page, visit, sees, press }, { url, producer }) {
    // Both are 02:30 in Berlin.
    const [summer, winter] = ['2025-10-26T00:30:00Z', '2025-10-26T01:30:00Z'].map(Date.parse);
    const messages = Object.entries({ summer, winter }).map(([value, timestamp]) => ({ value, timestamp }));
    await producer.send({ topic: 'autumn', messages });
    await visit(`${url}/console/#/t/autumn?from=time&at=${winter}&until=${winter + 5}`);
    await sees('1 found');
    const [request] = await Promise.all([page.waitForRequest('**/api/records'), press('Search')]);
    assert.deepEqual([request.postDataJSON().at, request.postDataJSON().until], [`${winter}`, `${winter + 5}`]);
    await sees('winter');
}

play(async ports => {
    const [broker, browser] = await Promise.all([startBroker(ports, { 'log.retention.ms': -1 }), openBrowser()]);
    for (const topic of ['bytes', 'dates', 'autumn']) broker.tool('topics', '--create', '--topic', topic);
    const producer = await connected(broker.client().producer());
    for (const step of [exportsExactBytes, keepsRepeatedHour, keepsItsZone]) await step(browser, { url: broker.url, producer });
});
