// Records and schemas in the console: decoded, searched, filtered, marked, sent and emptied. A second broker reads the first one's
// registry.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const { connected, openBrowser, play, startBroker, until } = require('./stage.js');

const fields = [{ name: 'customer', type: 'string' }, { name: 'status', type: 'string' }, { name: 'total', type: 'int' }];
const orderWith = (...more) => JSON.stringify({ type: 'record', name: 'Order', fields: [...fields, ...more] });
const avroString = text => [Buffer.byteLength(text) * 2, ...Buffer.from(text)];
const order = (customer, status, total) => Buffer.from([0, 0, 0, 0, 1, ...avroString(customer), ...avroString(status), total * 2]);

async function fill(broker, registry) {
    const body = JSON.stringify({ schema: orderWith() });
    const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body };
    await until(async () => (await fetch(`${registry}/subjects/orders-value/versions`, request)).ok);
    broker.tool('topics', '--create', '--topic', 'orders');
    const producer = await connected(broker.client().producer());
    await producer.send({
        topic: 'orders',
        messages: [
            { key: Buffer.from('000000000012d687', 'hex'), value: order('Ada', 'PAID', 12), headers: { source: 'web' } },
            { key: Buffer.from('123e4567e89b42d3a456426614174000', 'hex'), value: order('Grace', 'FAILED', 40) },
            { key: 'escaped', value: '{"customer":"J\\u00FCrgen M\\u00FCller","status":"FAILED","total":7}' },
            { key: 'unknown schema', value: Buffer.from([0, 0, 0, 0, 99, 1, 2]) },
        ],
    });
}

async function transact(broker, name, end) {
    const transaction = await (await connected(broker.client().producer({ transactionalId: name, maxInFlightRequests: 1 }))).transaction();
    await transaction.send({ topic: 'orders', messages: [{ key: name, value: order(name, 'NEW', 1) }] });
    await transaction[end]?.();
}

async function lookInBothThemes({ page, look }, name) {
    for (const colorScheme of ['dark', 'light']) {
        await page.emulateMedia({ colorScheme });
        await look(`${name}-${colorScheme}`);
    }
}

async function search({ page, type, press }, text, where, keys) {
    await type('Search keys, values and headers', text);
    await type('Filter by field', where);
    await press('Search');
    await page.getByText(new RegExp(`^${keys.length} found, (\\d+) of \\1 searched`)).waitFor();
    assert.deepEqual(await page.locator('td.short').allTextContents(), keys);
}

async function read(browser, broker) {
    const { page, visit, sees, press, type } = browser;
    const uuid = '123e4567-e89b-42d3-a456-426614174000';
    await visit(`${broker.url}/console/#/t/orders?from=oldest`);
    await sees('{"customer":"Ada","status":"PAID","total":12}');
    await search(browser, 'müller', '', ['escaped']);
    await search(browser, '"status": "FAILED",\n  "total"', '', [uuid, 'escaped']);
    await search(browser, '', 'value.status == "FAILED" && value.total > 10 || header.source == "web"', ['1234567', uuid]);
    await type('Filter by field', 'status is bad');
    await press('Search');
    await sees('The filter cannot be read at character 1');
    await search(browser, '', 'key == 1234567', ['1234567']);

    await page.locator('td.rest').click();
    await sees('Schema ID 1');
    await lookInBothThemes(browser, 'decoded-record');
    const value = page.getByRole('group', { name: 'Value' });
    await page.context().grantPermissions(['clipboard-read']);
    await value.getByRole('button', { name: 'Copy' }).click();
    assert.equal(
        await page.evaluate(() => navigator.clipboard.readText()), JSON.stringify({ customer: 'Ada', status: 'PAID', total: 12 }, null, 2));
    const [download] = await Promise.all([page.waitForEvent('download'), value.getByRole('button', { name: 'Download' }).click()]);
    assert.deepEqual(fs.readFileSync(await download.path()), order('Ada', 'PAID', 12));

    await press('Send again');
    await type('Value', '{"customer":"Linus","status":"PAID","total":"many"}');
    await press('Send');
    await sees(/does not match the latest version of orders-value.*total/);
    await lookInBothThemes(browser, 'send-with-schema');
    await type('Value', '{"customer":"Linus","status":"PAID","total":3}');
    await press('Send');
    await sees('Sent to partition 0, offset 4.');
    const sent = await (await fetch(`${broker.url}/console/api/record?topic=orders&partition=0&offset=4`)).json();
    assert.deepEqual(Buffer.from(sent.value, 'base64'), order('Linus', 'PAID', 3));
    await visit(`${broker.url}/console/#/t/orders/0/3`);
    await sees('Schema 99 not found');
}

async function transactions(browser, broker) {
    const { page, visit, sees } = browser;
    for (const [name, end] of [['done', 'commit'], ['undone', 'abort'], ['pending'], ['late', 'abort']]) await transact(broker, name, end);
    await visit(`${broker.url}/console/#/t/orders?from=live`);
    const marks = () => Promise.all(['done', 'undone', 'pending', 'late'].map(name =>
        page.getByRole('row').filter({ hasText: `"${name}"` }).locator('.badge').allTextContents()));
    await until(async () => {
        await page.reload();
        await sees('"late"');
        return String(await marks()) === ',Aborted,Open transaction,Aborted';
    });
    await lookInBothThemes(browser, 'decoded-messages');
    await visit(`${broker.url}/console/#/t/__transaction_state?text=pending`);
    await sees('"transactionStatus"');
}

async function subjects(browser, broker) {
    const { page, visit, sees, press, type, choose, follow } = browser;
    await visit(`${broker.url}/console/#/schemas`);
    await sees('BACKWARD');
    await lookInBothThemes(browser, 'subjects');
    await follow('orders-value');
    await press('New version');
    await type('Schema', orderWith({ name: 'coupon', type: 'string' }));
    await press('Save');
    await sees(/incompatible with an earlier version\. [^{]*coupon/);
    await type('Schema', orderWith({ name: 'coupon', type: 'string', default: '' }));
    await press('Save');
    await choose('Compare with…', 'Changes from version 1');
    await page.locator('ins', { hasText: '"name": "coupon"' }).waitFor();
    assert.equal(await page.locator('del').count(), 0);
    await press('Set compatibility');
    await sees('This subject inherits the level BACKWARD.');
    await browser.look('level-inherited');
    assert.equal(await page.locator('dialog select').inputValue(), 'GLOBAL');
    await choose('Compatibility', 'FULL');
    await press('Save');
    await page.locator('dd', { hasText: 'FULL' }).waitFor();
    await lookInBothThemes(browser, 'subject');
    await press('Set compatibility');
    await choose('Compatibility', 'Follow the global level');
    await press('Save');
    await page.locator('dd', { hasText: 'BACKWARD' }).waitFor();
    for (const version of [1, 2]) {
        await visit(`${broker.url}/console/#/schemas`);
        await press('Register schema');
        await type('Subject', 'gifts-value');
        await type('Schema', orderWith({ name: `gift${version}`, type: 'string', default: '' }));
        await press('Save');
        if (version === 2) {
            await sees('The subject gifts-value exists');
            await press('Save');
        }
        await page.locator('pre', { hasText: `"gift${version}"` }).waitFor();
    }
}

async function deleteSubject(browser, broker, registry) {
    const { visit, sees, press, type } = browser;
    const versions = async () => (await fetch(`${registry}/subjects/orders-value/versions`)).json();
    for (const [action, left] of [['Delete version', '[1]'], ['Delete subject', '"error_code":40401']]) {
        await visit(`${broker.url}/console/#/s/orders-value`);
        await press(action);
        await type('Type “orders-value” to confirm', 'orders-value');
        await press('Delete');
        await sees(action === 'Delete version' ? 'Deleted orders-value 2.' : 'Deleted orders-value.');
        assert.ok(JSON.stringify(await versions()).includes(left));
    }
}

play(async ports => {
    const registry = `http://127.0.0.1:${ports[6]}`;
    const broker = await startBroker(ports, {
        'schema.registry.listeners': registry,
        'transaction.state.log.replication.factor': 1,
        'transaction.state.log.min.isr': 1,
    });
    await fill(broker, registry);
    const browser = await openBrowser();
    for (const step of [read, transactions, subjects]) await step(browser, broker);

    const other = await startBroker(ports.slice(3), { 'console.schema.registry.url': registry });
    await fill(other, registry);
    await browser.visit(`${other.url}/console/#/t/orders`);
    await browser.sees('"customer":"Grace"');
    await browser.press('Empty topic');
    await browser.type('Type “orders” to confirm', 'orders');
    await browser.press('Delete');
    await browser.sees('No messages here');
    await deleteSubject(browser, broker, registry);
});
