// On three nodes, the listener, the controller, the registry, the console and the metrics decide alike about groups. If KAFKA_HOME names
// Apache Kafka, it then takes over the controller's directory.
const assert = require('node:assert/strict');
const path = require('node:path');
const { allow, listenerProperties, serviceToken, startIssuer, tokenOptions } = require('./issuer');
const { executable, outputOf, play, run, startBroker, until } = require('./stage');

const defaults = ['configs', '--alter', '--entity-type', 'brokers', '--entity-default', '--add-config'];
const manyGroups = Array.from({ length: 900 }, (_, index) => String(index).padStart(36, 'g'));
let created = 0;

function isAllowed({ code, output }) {
    if (code !== 0) assert.match(output, /authoriz/i);
    return code === 0;
}

// Debian's kcat cannot fetch tokens, but it makes unsigned ones.
const withUnsignedTokens = (properties, address) => ({
    ...properties,
    'listeners': `${properties.listeners},UNSIGNED://${address}`,
    'listener.security.protocol.map': `${properties['listener.security.protocol.map']},UNSIGNED:SASL_PLAINTEXT`,
    'listener.name.unsigned.sasl.enabled.mechanisms': 'OAUTHBEARER',
    'listener.name.unsigned.oauthbearer.sasl.jaas.config': properties['listener.name.people.oauthbearer.sasl.jaas.config'],
    'listener.name.unsigned.oauthbearer.sasl.server.callback.handler.class':
        'org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler',
    'listener.name.unsigned.oauthbearer.sasl.oauthbearer.groups.claim.name': 'scope',
});

async function clientOf(issuer, name, broker, [, , , port, registryPort], unsigned) {
    const token = await serviceToken(issuer, name);
    const tool = (...words) => run(executable, [...words, ...tokenOptions(broker, port, token)]);
    const properties = [
        'security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=OAUTHBEARER', 'enable.sasl.oauthbearer.unsecure.jwt=true',
        `sasl.oauthbearer.config=principal=${name} scope=${[...issuer.roles[name].slice(0, 1), 'everybody']}`,
    ].flatMap(pair => ['-X', pair]);
    const writes = () => run('kcat', ['-P', '-b', unsigned, '-t', 'shop.orders', ...properties], { input: 'a' }).then(isAllowed);
    const creates = () => tool('topics', '--create', '--topic', `shop.${created++}`).then(isAllowed);
    const gets = async (url, headers = { Authorization: `Bearer ${token}` }) =>
        ({ 200: true, 403: false })[(await fetch(url, { headers })).status];
    async function rights() {
        const login = await fetch(
            `${broker.url}/console/api/login`, { method: 'POST', headers: { 'X-Kafka-Console': '1' }, body: JSON.stringify({ token }) });
        const Cookie = login.headers.get('Set-Cookie').split(';')[0];
        return Promise.all([
            writes(), creates(), gets(`http://127.0.0.1:${registryPort}/config`), gets(`${broker.url}/metrics`),
            gets(`${broker.url}/console/api/records?topic=shop.orders&from=oldest`, { Cookie }),
        ]);
    }
    return { tool, writes, creates, rights };
}

play(async ports => {
    const issuer = await startIssuer(ports[15], { member: ['shop', ...manyGroups], listed: [], shop: ['other'], own: [] });
    const unsigned = `127.0.0.1:${ports[16]}`;
    const portsOf = id => ports.slice(5 * id - 5, 5 * id);
    const [controller, , broker] = await Promise.all([1, 2, 3].map(id => {
        const properties = { ...listenerProperties(issuer.url, portsOf(id)), 'controller.quorum.voters': `1@127.0.0.1:${ports[1]}` };
        const role = id > 1 && { 'process.roles': 'broker', 'listeners': properties.listeners.replace(/CONTROLLER:[^,]*,/, '') };
        Object.assign(properties, role, { 'node.id': id });
        return startBroker(portsOf(id), id === 3 ? withUnsignedTokens(properties, unsigned) : properties);
    }));
    const [member, listed, stranger, own] =
        await Promise.all(Object.keys(issuer.roles).map(name => clientOf(issuer, name, broker, portsOf(3), unsigned)));
    broker.tool('topics', '--create', '--topic', 'shop.orders', '--replica-assignment', '3');
    for (const principal of ['Group:shop', 'User:own']) {
        allow(broker, principal, '--resource-pattern-type', 'prefixed', '--topic', 'shop.', '--topic', '_schemas');
        // A host makes the console hand its connections over, with the groups.
        allow(broker, principal, '--cluster', '--operation', 'Describe', '--operation', 'AlterConfigs', '--allow-host', '127.0.0.1');
    }
    broker.tool(...defaults, 'acl.group.shop=User:listed');
    await until(async () => (await outputOf(listed.tool('whoami'))).includes('Group:shop'));

    for (const client of [member, listed, stranger]) assert.deepEqual(await client.rights(), Array(5).fill(client !== stranger));
    assert.ok(!isAllowed(await own.tool(...defaults, 'acl.group.admins=User:own')));
    await fetch(`${broker.url}/metrics`, { headers: { Authorization: `Bearer ${'a'.repeat(90_000)}` } }).catch(() => {});
    await until(() => broker.log().includes('its bearer token may have at most'));
    allow(broker, 'Group:*', '--topic', 'news');
    await until(async () => (await own.tool('doctor')).output.includes('is only for a group of the name *'));
    if (!process.env.KAFKA_HOME) return;

    await controller.stop('SIGTERM');
    const KAFKA_OPTS = `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${issuer.url}/jwks`;
    const kafka = run(
        path.join(process.env.KAFKA_HOME, 'bin/kafka-server-start.sh'),
        [path.join(controller.folder, 'node.properties'), '--override', `log.dirs=${controller.folder}/data`],
        { KAFKA_OPTS, KAFKA_RELEASE: '4.4', LOG_DIR: controller.folder });
    const started = () => until(async () => (await own.tool('doctor')).output.match(/knows no groups. It is the active controller/));
    await started().catch(started).catch(() => assert.fail(kafka.output.slice(-3000)));

    const clients = [own, member, listed, stranger];
    assert.deepEqual(await Promise.all(clients.map(client => client.creates())), [true, false, false, false]);
    assert.deepEqual(await Promise.all(clients.map(client => client.writes())), [true, true, true, false]);
    assert.ok(!isAllowed(await own.tool(...defaults, 'acl.group.admins=User:own')));
});
