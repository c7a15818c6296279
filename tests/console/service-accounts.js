// Service accounts of a real Kubernetes API server log in, and their namespace is their group. ETCD and API_SERVER name the programs.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { allow, listenerProperties, tokenOptions } = require('./issuer');
const { executable, outputOf, play, run, startBroker, until } = require('./stage');

play(async ports => {
    const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'api-server-'));
    process.on('exit', () => fs.rmSync(folder, { recursive: true }));
    const [key, nextKey, certificate, users, bearer] = ['key', 'next', 'crt', 'users', 'bearer'].map(name => path.join(folder, name));
    const url = `https://127.0.0.1:${ports[5]}`, etcd = `http://127.0.0.1:${ports[6]}`;
    await outputOf(run('openssl', [
        'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=api', '-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', key,
        '-out', certificate]));
    await outputOf(run('openssl', ['genrsa', '-out', nextKey]));
    fs.writeFileSync(users, 'secret,admin,admin,system:masters');
    run(process.env.ETCD, [
        `--data-dir=${folder}/etcd`, `--listen-client-urls=${etcd}`, `--advertise-client-urls=${etcd}`,
        `--listen-peer-urls=http://127.0.0.1:${ports[7]}`]);
    const ask = (place, ...more) => run('curl', ['-fsS', '--cacert', certificate, '--oauth2-bearer', 'secret', ...more, url + place]);
    const create = async (place, body) => JSON.parse(await outputOf(ask(`/api/v1/namespaces${place}`, '--json', JSON.stringify(body))));
    async function startApiServer(signingKey) {
        const server = run(process.env.API_SERVER, [
            `--etcd-servers=${etcd}`, '--bind-address=127.0.0.1', `--secure-port=${ports[5]}`, '--advertise-address=127.0.0.1',
            '--endpoint-reconciler-type=none', `--token-auth-file=${users}`, '--authorization-mode=RBAC', `--tls-cert-file=${certificate}`,
            `--tls-private-key-file=${key}`, `--service-account-issuer=${url}`, `--service-account-key-file=${signingKey}`,
            `--service-account-signing-key-file=${signingKey}`]);
        await until(async () => (await ask('/readyz')).code === 0).catch(() => assert.fail(server.output));
        return () => server.child.kill('SIGKILL') && server;
    }
    const tokenOf = async (namespace, ...audiences) =>
        (await create(`/${namespace}/serviceaccounts/app/token`, { spec: { audiences } })).status.token;

    const stop = await startApiServer(key);
    for (const name of ['kafka', 'shop', 'other']) {
        await create('', { metadata: { name } });
        await create(`/${name}/serviceaccounts`, { metadata: { name: 'app' } });
    }
    fs.writeFileSync(bearer, await tokenOf('kafka'));
    const properties = listenerProperties(`${url}/openid/v1`, ports), own = 'listener.name.people.oauthbearer.sasl';
    const broker = await startBroker(ports, {
        ...properties,
        'sasl.oauthbearer.expected.issuer': url,
        'sasl.oauthbearer.jwks.bearer.token.file': bearer,
        [`${own}.jaas.config`]:
            properties[`${own}.jaas.config`].replace(';', ` ssl.truststore.type="PEM" ssl.truststore.location="${certificate}";`),
        [`${own}.oauthbearer.groups.claim.name`]: 'kubernetes.io.namespace',
        [`${own}.oauthbearer.groups.prefix`]: 'pods/',
    });
    await outputOf(
        run(executable, ['console-producer', '--bootstrap-server', `127.0.0.1:${ports[0]}`, '--topic', 'orders'], { input: 'first\n' }));
    for (const group of ['pods/shop', 'other']) allow(broker, `Group:${group}`, '--consumer', '--topic', 'orders', '--group', '*');
    const read = async namespace => (await run(executable, [
        'console-consumer', '--topic', 'orders', '--from-beginning', '--max-messages', '1',
        ...tokenOptions(broker, ports[3], await tokenOf(namespace, 'kafka'))])).output;
    assert.match(await read('shop'), /^first$/m);
    assert.match(await read('other'), /authoriz/i);

    // With another key the old bearer token is invalid, so only the replaced file gets the broker that key.
    await stop();
    await startApiServer(nextKey);
    fs.writeFileSync(bearer, await tokenOf('kafka'));
    await until(async () => /^first$/m.test(await read('shop')));
    assert.match(await read('other'), /authoriz/i);
});
