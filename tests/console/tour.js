// A first visit of a secured broker, through every page. Arguments: three free ports.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const { connected, openBrowser, play, startBroker, until } = require('./stage.js');

const markup = '<img src=x onerror="document.title=1">\'"';
const groupId = `billing/#?% ${markup}`;

const secured = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret" user_admin="secret";',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:ANONYMOUS',
};

async function logIn({ type, press }, user, password) {
    await type('User', user);
    await type('Password', password);
    await press('Log in');
}

async function createAndSendByKeyboard({ page, named, sees, look }) {
    async function enter(role, name) {
        const target = named(role, name);
        await until(async () => await target.evaluate(element => element.matches(':focus')) || page.keyboard.press('Tab'));
        await page.keyboard.press('Enter');
    }

    await enter('link', 'Topics');
    await sees('No topics yet');
    await look('topics-empty');
    await enter('button', 'Create topic');
    await page.keyboard.type('orders!\n');
    await sees('characters other than');
    await look('create-refused');
    await page.keyboard.press('Backspace');
    await page.keyboard.press('Enter');
    await sees('No messages here');
    await enter('button', 'Send message');
    await page.keyboard.type('=1+1');
    await page.keyboard.press('Tab');
    await page.keyboard.insertText('{"id":12345678901234567890,"items":["tea"]}');
    await look('send');
    await enter('button', 'Send');
    await enter('link', '0');
    await sees('"id": 12345678901234567890');
    await look('record');
    await page.keyboard.press('Escape');
}

async function followSearchAndSave({ page, sees, choose, press, follow, type, look }, producer) {
    async function saved(format) {
        const [download] = await Promise.all([page.waitForEvent('download'), press(`Save as ${format}`)]);
        return fs.readFileSync(await download.path(), 'utf8');
    }

    const odd = `${markup}\r\n\u001b\u202e${'x'.repeat(5000)}`;
    await choose('Order', 'Live');
    await producer.send({ topic: 'orders', messages: [{ key: Buffer.from([0, 255]), value: odd, headers: { [markup]: markup } }] });
    await sees(`${markup}\\u000d \\u001b\\u202e`);
    await look('live');
    await follow('1');
    await press('Send again');
    await press('Send');
    await sees('3 shown');
    const [again, first] = JSON.parse(await saved('JSON'));
    assert.deepEqual([again.key, again.keyEncoding, again.value, again.headers], ['AP8=', 'base64', odd, first.headers]);
    await type('Search keys, values and headers', 'TEA');
    await choose('Order', 'Oldest first');
    await sees('1 found, 3 of 3 searched');
    assert.match(await saved('CSV'), /\r\n0,0,\d+,"'=1\+1","apostrophe\+text","\{""id"":/);
    await follow('Settings');
    await press('Edit retention.ms');
    for (const ambiguous of ['6M', '6 m']) {
        await type('Value', ambiguous);
        await press('Save');
        await sees(`“${ambiguous}” could mean minutes or months. Write min for minutes, or d for days.`);
    }
    await type('Value', '0');
    await press('Save');
    await sees('already older: up to 3. Save again to confirm.');
    await type('Value', '120 min');
    await press('Save');
    await sees('Messages are deleted once they are older than 2 hr. Save again to confirm.');
    await press('Save');
    await sees('Saved retention.ms.');
    await sees('2 hr');
    await look('settings');
}

async function resetOffsets({ sees, follow, press, choose, type, look }, admin) {
    const committed = async () => (await admin.fetchOffsets({ groupId, topics: ['orders'] }))[0].partitions[0].offset;
    await follow('Groups');
    await follow(groupId);
    await press('Reset offsets');
    await choose('Move to', 'Back or forward');
    await type('Messages', '-2');
    await press('Preview');
    await sees('Messages read again: 2.');
    await look('reset');
    assert.equal(await committed(), '3');
    await press('Reset offsets');
    await sees('The offsets are reset.');
    assert.equal(await committed(), '1');
}

async function admitReader({ page, sees, follow, press, type, look }) {
    await follow('Security');
    await press('Add user');
    await type('User', 'reader ');
    await type('Password', 'first');
    await press('Save');
    await press('Change password');
    await page.keyboard.type('other');
    await press('Save');
    await look('users');
    await follow('ACLs');
    for (const [form, action] of [['Add ACL', 'Save'], ['Check access', 'Check']]) {
        await press(form);
        await type('Principal', 'reader ');
        await type('Name', form === 'Add ACL' ? 'ord* ' : 'orders');
        await press(action);
        if (form !== 'Add ACL') continue;
        await sees('Do you mean all names that begin with “ord”?');
        await press(action);
    }
    await sees('Allowed. ACL: Allow User:reader Read Topic ord (Prefixed');
    await look('acls');
    await page.keyboard.press('Escape');
}

play(async ports => {
    const [broker, browser] = await Promise.all([startBroker(ports, secured), openBrowser()]);
    const { page, visit, sees, follow, press, look } = browser;
    const kafka = broker.client({ clientId: markup, sasl: { mechanism: 'plain', username: 'admin', password: 'secret' } });
    await visit(broker.url);
    await logIn(browser, 'admin', 'wrong');
    await sees('does not accept');
    await look('login');
    await logIn(browser, 'admin', 'secret');
    await sees('Last warnings');
    await page.keyboard.press('Shift+Tab');
    await createAndSendByKeyboard(browser);
    await followSearchAndSave(browser, await connected(kafka.producer()));
    const admin = await connected(kafka.admin());
    const committing = admin.setOffsets({ groupId, topic: 'orders', partitions: [{ partition: 0, offset: '3' }] });
    await admitReader(browser);
    await committing;
    await resetOffsets(browser, admin);
    await follow('Clients');
    await sees(markup);

    await press('Log out');
    await logIn(browser, 'reader', 'other');
    await sees('This page cannot be shown');
    await page.setViewportSize({ width: 390, height: 800 });
    await page.emulateMedia({ colorScheme: 'dark' });
    await visit(`${broker.url}/console/#/t/orders/0/1`);
    await sees('Partition 0, offset 1');
    await look('record-narrow');
    assert.equal(await page.getByRole('button', { name: /Send|Delete|Add/ }).count(), 0);
    assert.equal(await page.locator('main img').count(), 0);
    assert.equal(await page.evaluate(() => getComputedStyle(document.body).backgroundColor), 'rgb(15, 18, 24)');
});
