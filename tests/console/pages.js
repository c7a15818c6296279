// Follows every link, as an administrator and as a user with few permissions, at the width of a phone and of a desktop. No link may lead
// to a refusal. Arguments: four ports.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { connected, executable, openBrowser, outputOf, play, run, startBroker, until } = require('./stage.js');

const propertiesOf = ports => ({
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required '
        + 'username="admin" password="secret" user_admin="secret" user_reader="secret";',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:ANONYMOUS',
    'schema.registry.listeners': `http://127.0.0.1:${ports[3]}`,
});

const headers = { 'X-Kafka-Console': '1', 'Authorization': `Basic ${btoa('admin:secret')}` };

const callerOf = broker => (name, body) =>
    until(async () => (await fetch(`${broker.url}/console/api/${name}`, { method: 'POST', headers, body: JSON.stringify(body) })).ok);

async function fill(broker) {
    const call = callerOf(broker);
    for (const topic of ['orders', 'audit']) {
        await call('topics/create', { topic });
        await call('records/send', { topic, value: btoa('{"id":1}') });
    }
    await call('subjects/register', { subject: 'orders-value', schemaType: 'AVRO', schema: btoa('"string"') });
    for (const [operation, type, name] of [['Read', 'Topic', 'orders'], ['Describe', 'Topic', 'audit'], ['Read', 'Group', 'billing']]) {
        await call('acls/create', { principal: 'User:reader', permission: 'Allow', pattern: 'Literal', host: '*', operation, type, name });
    }
    const access = { principal: 'User:reader', pattern: 'Literal', operation: 'Read', type: 'Topic', name: 'orders' };
    await call('acls/create', { ...access, permission: 'Deny', host: '192.0.2.1' });
    const admin = await connected(broker.client({ sasl: { mechanism: 'plain', username: 'admin', password: 'secret' } }).admin());
    await admin.setOffsets({ groupId: 'billing', topic: 'orders', partitions: [{ partition: 0, offset: '0' }] });
}

const hasActionOutOfView = () =>
    [...document.querySelectorAll('td button')].some(button => button.getBoundingClientRect().right > innerWidth);

async function walk({ page, look }, user) {
    const refusals = [];
    const note = response => response.status() >= 400 && refusals.push(`${page.url()}: ${response.status()} for ${response.url()}`);
    page.on('response', note);
    const addresses = new Set(['#/']);
    for (const address of addresses) {
        await page.evaluate(hash => new Promise(done => {
            addEventListener('hashchange', done, { once: true });
            location.hash = hash;
        }), address);
        await page.locator('main:not([aria-busy])').waitFor();
        await page.getByText('Reading…').waitFor({ state: 'hidden' });
        for (const width of [1280, 360]) {
            await page.setViewportSize({ width, height: 800 });
            await look(`${user}-${width}${address.replace(/\W+/g, '-')}`);
            assert.ok(!await page.evaluate(hasActionOutOfView), `${address} at ${width}`);
        }
        const links = await page.locator('a[href^="#/"]').evaluateAll(all => all.map(link => link.getAttribute('href')));
        links.filter(link => !link.includes('/_')).forEach(link => addresses.add(link));
    }
    page.off('response', note);
    assert.deepEqual(refusals, []);
    return addresses;
}

async function checksAccessWithoutHost({ sees, follow, press, type, look }) {
    await follow('Security');
    await follow('ACLs');
    await press('Check access');
    await type('Principal', 'reader');
    await type('Name', 'orders');
    await press('Check');
    await sees('It depends on the host. ACL: Deny User:reader Read Topic orders (Literal, 192.0.2.1). For other hosts: ACL: Allow');
    await look('check-by-host');
    await press('Cancel');
}

async function pastesCommandOfFinding({ page, follow }, broker, port) {
    const configs = [{ name: 'policy.shop.topics', value: 'nothing.*' }];
    await callerOf(broker)('configs/set', { type: 'DefaultBroker', configs });
    await follow('Overview');
    const command = await page.locator('.finding', { hasText: 'A rule for topics has no effect.' }).locator('code').innerText();
    const file = path.join(broker.folder, 'admin.properties');
    fs.writeFileSync(file, [
        `bootstrap.servers=127.0.0.1:${port}`, 'security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN',
        'sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret";',
    ].join('\n'));
    const variables = { PATH: `${path.dirname(executable)}:${process.env.PATH}`, KAFKA_COMMAND_CONFIG: file };
    assert.match(command, /^kafka-broker configs /);
    assert.ok((await outputOf(run('sh', ['-c', command], variables))).includes(configs[0].name));
}

async function getsNewPermission({ named }, broker) {
    const rule = { principal: 'User:reader', permission: 'Allow', pattern: 'Literal', host: '*' };
    await callerOf(broker)('acls/create', { ...rule, operation: 'Describe', type: 'Cluster', name: 'kafka-cluster' });
    await named('link', 'Nodes').waitFor();
}

play(async ports => {
    const [broker, browser] = await Promise.all([startBroker(ports, propertiesOf(ports)), openBrowser()]);
    const { page, visit, sees, press, type } = browser;
    await fill(broker);
    for (const user of ['admin', 'reader']) {
        await visit(`${broker.url}/console/#/groups`);
        await type('User', user);
        await type('Password', 'secret');
        await press('Log in');
        await sees('billing');
        assert.equal(await page.getByText('only the groups and topics that you may see').count(), user === 'admin' ? 0 : 1);
        const addresses = await walk(browser, user);
        assert.deepEqual(['#/t/orders/0/0', '#/g/billing', '#/nodes'].map(each => addresses.has(each)), [true, true, user === 'admin']);
        if (user === 'admin') await checksAccessWithoutHost(browser);
        await (user === 'admin' ? pastesCommandOfFinding(browser, broker, ports[0]) : getsNewPermission(browser, broker));
        await press('Log out');
        await sees('Use the same credentials');
    }
});
