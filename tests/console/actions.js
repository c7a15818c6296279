// Actions that fail half way, are confirmed too fast, or meet a colleague's change. Arguments: four ports.
const assert = require('node:assert/strict');
const { connected, openBrowser, play, startBroker, until } = require('./stage.js');

const endOf = async (admin, topic) => Number((await admin.fetchTopicOffsets(topic))[0].high);

/** The broker does what the next such call asks for, and the page hears nothing of it. */
const loseResponse = (page, name) => page.route(`**/api/${name}`, route => route.fetch().then(() => route.abort()), { times: 1 });

async function continuesReplay({ page, visit, sees, press, type, look }, { url, admin, producer }) {
    const values = ['keep 0', 'drop', `keep ${'x'.repeat(2000)}`, 'keep 3', 'keep 4'];
    await producer.send({ topic: 'dead', messages: values.map(value => ({ value })) });
    await visit(`${url}/console/#/t/dead`);
    await sees('5 shown');
    await type('Search keys, values and headers', 'keep');
    await press('Replay all');
    await sees('From dead: “keep”');
    await type('To topic', 'small');
    await press('Count');
    await sees('Messages to copy: 4.');
    await press('Replay');
    await sees('The target has refused this message: Partition 0, offset 2');
    await look('replay-refused');

    await page.keyboard.press('Escape');
    await page.reload();
    await sees('A replay is not finished. Copied 1 of 4 messages to small.');
    await look('replay-unfinished');
    await press('Show it');
    await loseResponse(page, 'records/replay');
    await press('Skip this message');
    await sees('The response to the last step was lost, so up to 2 more may have been copied.');
    await look('replay-unanswered');
    assert.equal(await endOf(admin, 'small'), 3);
    const unanswered = await page.evaluate(() => JSON.stringify(sessionStorage));
    await resumeFrom(unanswered);
    await sees('Copied 3 of 4 messages to small.');
    await sees('Messages skipped: 1.');
    assert.equal(await page.getByText('twice').count(), 0);
    await press('Close');
    assert.equal(await endOf(admin, 'small'), 3);
    assert.equal(await page.getByText('A replay is not finished.').count(), 0);

    await resumeFrom(unanswered.replace(String.raw`\"step\":2`, String.raw`\"step\":1`));
    await sees('This replay has been continued in another tab');
    await look('replay-superseded');
    assert.equal(await endOf(admin, 'small'), 3);

    // Another ID is what a node sees after its restart.
    await resumeFrom(unanswered.replace(/(?<=replayId\\":\\")/, 'unknown'));
    await sees('Up to 2 messages may have been copied twice.');
    await sees('The broker had forgotten this replay');
    await look('replay-forgotten');
    await press('Close');
    assert.equal(await endOf(admin, 'small'), 5);

    // A duplicated tab begins with a copy of the storage.
    async function resumeFrom(stored) {
        await page.evaluate(json => Object.assign(sessionStorage, JSON.parse(json)), stored);
        await page.reload();
        await press('Show it');
        await press('Continue');
    }
}

async function skipsAllAndGuardsReplay({ page, visit, sees, press, type, choose, look }, { url, admin, producer }) {
    const messages = [0, 1, 2, 3, 4, 5].map(at => ({ key: `${at}`, value: 'x'.repeat(at % 2 * 2000), partition: 2 }));
    await producer.send({ topic: 'wide', messages });
    await visit(`${url}/console/#/t/wide`);
    await press('Replay all');
    await type('To topic', 'pair');
    await press('Count');
    await choose('Partitioner', 'Same partition number');
    await press('Replay');
    await sees('pair has no partition 2.');
    await choose('Partitioner', 'Java (murmur2)');

    const prompted = Promise.withResolvers();
    await page.route('**/records/replay', route => prompted.promise.then(() => route.continue()), { times: 1 });
    await press('Replay');
    await sees('Copied 0 of 6');
    const [prompt] = await Promise.all([page.waitForEvent('dialog'), page.evaluate(() => setTimeout(() => location.reload()))]);
    assert.equal(prompt.type(), 'beforeunload');
    await prompt.dismiss();
    prompted.resolve();

    await press('Skip all that are refused');
    await sees('Copied 3 of 6 messages to pair.');
    await sees('Messages skipped: 3.');
    const listed = await page.getByRole('list', { name: 'Skipped' }).getByRole('link').allInnerTexts();
    assert.deepEqual(listed.sort(), [1, 3, 5].map(offset => `Partition 2, offset ${offset}`));
    assert.equal((await admin.fetchTopicOffsets('pair')).reduce((sum, { high }) => sum + Number(high), 0), 3);
    await look('replay-skipped');
    await press('Close');
}

async function doubtsLostSend({ page, sees, press, type }, { admin }) {
    await press('Send message');
    await type('Value', 'once');
    await loseResponse(page, 'records/send');
    await press('Send');
    await sees('The message may have been sent.');
    assert.equal(await endOf(admin, 'dead'), 6);
    await press('Cancel');
}

async function skipsMessage({ page, visit, sees, press, look }, { url, broker, admin }) {
    const writer = await connected(broker.client().producer({ transactionalId: 'outbox' }));
    for (const value of ['good', 'poison', 'next']) {
        const transaction = await writer.transaction();
        await transaction.send({ topic: 'invoices', messages: [{ value }] });
        await transaction.commit();
    }
    const consumer = await connected(broker.client().consumer({ groupId: 'mailer', maxWaitTimeInMs: 200 }));
    await consumer.subscribe({ topics: ['invoices'] });
    await consumer.run({ autoCommit: false, eachMessage: async () => {} });
    await consumer.commitOffsets([{ topic: 'invoices', partition: 0, offset: '1' }]);
    await until(async () => (await fetch(`${url}/console/api/group?group=mailer`)).ok);

    // The broker would mark the partition only after a minute.
    await page.route('**/api/group', async route => {
        const json = await (await route.fetch()).json();
        await route.fulfill({ json: { ...json, rows: json.rows.map(row => ({ ...row, isStuck: row.members.length > 0 })) } });
    });
    await visit(`${url}/console/#/g/mailer`);
    await sees('Not advancing');
    await page.locator('tbody').first().scrollIntoViewIfNeeded();
    await look('group-stuck');
    await press('Skip this message');
    await sees('poison');
    await sees('Stop the consumers of this group first');
    await look('skip-message');
    await press('Skip');
    await sees('The group has members');
    await consumer.disconnect();
    await press('Skip');
    await sees('Messages skipped: 1.');
    assert.equal((await admin.fetchOffsets({ groupId: 'mailer', topics: ['invoices'] }))[0].partitions[0].offset, '3');
    await sees('Consumers that use assign() are no members, and may be running.');
}

async function waitsForConsent({ page, sees, press, type, choose, look }, { admin }) {
    await press('Reset offsets');
    await choose('Move to', 'Back or forward');
    await type('Messages', '-2');
    await page.keyboard.press('Enter');
    await sees('Messages read again: 2. Messages skipped: 0.');
    await page.keyboard.press('Enter');
    assert.equal(await page.locator('dialog[open] form:not([aria-busy])').count(), 1);
    await look('reset-preview');

    await admin.setOffsets({ groupId: 'mailer', topic: 'invoices', partitions: [{ partition: 0, offset: '99' }] });
    await press('Reset offsets');
    await sees('The group has committed in invoices-0 since the preview.');
    await press('Cancel');
    await sees('Offset out of range');
}

async function asksBeforeSmallerRetention({ page, visit, sees, press, type }, { url }) {
    await visit(`${url}/console/#/t/dead/settings?filter=retention.bytes`);
    await press('Edit retention.bytes');
    await type('Value', '1 KiB');
    await page.keyboard.press('Enter');
    await sees('Partitions that are larger than 1 KiB lose their oldest messages.');
    await page.keyboard.press('Enter');
    assert.equal(await page.locator('dialog[open] form:not([aria-busy])').count(), 1);
    await press('Save');
    await sees('Saved retention.bytes.');
}

async function registersSchemas({ page, visit, sees, press, type, choose, look }, { url, registry }) {
    const schemaOf = (name, ...fields) =>
        JSON.stringify({ type: 'record', name, fields: fields.map(field => ({ name: field, type: 'int', default: 0 })) });
    const send = (method, path, body) => until(async () =>
        (await fetch(registry + path, { method, headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) })).ok);
    const register = (subject, schema) => send('POST', `/subjects/${subject}/versions`, { schema });
    for (const subject of ['orders', 'address', 'broken']) await register(subject, schemaOf(subject, 'id'));
    await send('PUT', '/config/broken', { alias: 'gone' });
    await visit(`${url}/console/#/schemas`);
    await sees(/gone.*not found/);
    await look('subjects-broken');

    await visit(`${url}/console/#/s/orders/1`);
    await sees('Set compatibility');
    await register('orders', schemaOf('orders', 'id', 'second'));
    await press('New version');
    assert.match(await page.getByLabel('Schema', { exact: true }).inputValue(), /second/);
    await register('orders', schemaOf('orders', 'id', 'second', 'third'));
    await press('Save');
    await sees('Somebody has registered version 3 meanwhile.');
    await press('Cancel');

    await press('New version');
    await page.getByLabel('Schema', { exact: true }).fill(schemaOf('orders', 'id'));
    await press('Save');
    await sees('No version was added');
    await type('Schema', schemaOf('orders', 'id', 'fourth'));
    await type('References', 'address=address:1');
    await look('schema-form');
    await press('Save');
    await page.waitForURL(/orders$/);
    await page.getByRole('link', { name: 'address' }).waitFor();
    await choose('Compare with…', 'Changes from version 3');
    await page.locator('ins', { hasText: 'Reference: address=address:1' }).waitFor();
}

play(async ports => {
    const registry = `http://127.0.0.1:${ports[3]}`;
    const [broker, browser] = await Promise.all([startBroker(ports, {
        'schema.registry.listeners': registry, 'transaction.state.log.replication.factor': 1, 'transaction.state.log.min.isr': 1,
    }), openBrowser()]);
    const [admin, producer] = await Promise.all([connected(broker.client().admin()), connected(broker.client().producer())]);
    const small = { topic: 'small', configEntries: [{ name: 'max.message.bytes', value: '1000' }] };
    await admin.createTopics({ topics: [{ topic: 'dead' }, { topic: 'invoices' }, small] });
    await admin.createTopics({ topics: [{ topic: 'wide', numPartitions: 3 }, { ...small, topic: 'pair', numPartitions: 2 }] });
    const steps = [
        skipsAllAndGuardsReplay, continuesReplay, doubtsLostSend, skipsMessage, waitsForConsent, asksBeforeSmallerRetention,
        registersSchemas,
    ];
    for (const step of steps) await step(browser, { url: broker.url, registry, broker, admin, producer });
});
