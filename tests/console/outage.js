// Three nodes, of which one hangs and then the console's own dies. Arguments: nine ports.
const assert = require('node:assert/strict');
const { connected, openBrowser, play, startBroker, until } = require('./stage.js');

const ids = [1, 2, 3];

async function reassignsWithinMinimum({ visit, sees, press, type, look }, url) {
    await visit(`${url}/console/#/nodes`);
    await press('Reassign');
    await type('Topic', 'orders ');
    await type('Partition', '0');
    await type('Replicas', '1');
    await press('Reassign');
    await sees('min.insync.replicas is 2; lower that first');
    await type('Replicas', '1, 2');
    await press('Reassign');
    await sees('orders-0 has 3 replicas, and would keep only 2. That is its min.insync.replicas, so writes would stop');
    await press('Cancel');
    await press('Change replication factor');
    await type('Topic', 'orders');
    await type('Replicas', '2');
    await press('Change replication factor');
    await sees('orders has 3 replicas, and would keep only 2. That is its min.insync.replicas, so writes would stop');
    await look('factor-question');
    await press('Cancel');
}

async function warnsOfStopping({ page, sees, look }) {
    await page.route('**/api/nodes', async route => {
        const json = await (await route.fetch()).json();
        const nodes = json.nodes.map(node => ({ ...node, states: ['up', 'maintenance'], stopObstacle: node.id === 1 ? 'it leads' : null }));
        await route.fulfill({ json: { ...json, nodes } });
    });
    await page.reload();
    await sees('Do not stop: it leads');
    const colorOf = text => page.getByText(text).first().evaluate(element => getComputedStyle(element).color);
    assert.notEqual(await colorOf('Do not stop'), await colorOf('May be stopped'));
    await look('nodes-stop');
    await page.unrouteAll({ behavior: 'wait' });
}

async function marksWhatIsMissing({ page, sees, follow, look }, brokers) {
    const lag = page.locator('.figures div', { hasText: 'Lag' }).locator('dd');
    await follow('Overview');
    await until(async () => await lag.innerText() === '27');
    process.kill(brokers[2].pid, 'SIGSTOP');
    await sees('groups may be missing and lags may be higher');
    assert.match(await lag.innerText(), /^≥ /);
    await look('overview-partial');
    process.kill(brokers[2].pid, 'SIGCONT');
    await until(async () => await lag.innerText() === '27');
    assert.ok(await page.getByRole('img', { name: /^Lag/ }).locator('polyline').count() > 1);
}

async function offersOtherConsoles({ page, named, look }, brokers) {
    await page.route('**/api/overview', async route => {
        const response = await route.fetch().catch(() => null);
        await (response ? route.fulfill({ json: { ...await response.json(), problems: [] } }) : route.abort());
    });
    const healthy = page.getByText('The cluster is healthy.');
    await healthy.waitFor();
    await look('overview-gap');
    await brokers[0].stop('SIGKILL');
    await healthy.waitFor({ state: 'hidden' });
    await look('overview-dead');
    assert.equal(await named('link', 'Broker 2').getAttribute('href'), `${brokers[1].url}/console/#/`);
}

// The first node is dead but not yet fenced, so the leaders delete and then wait for it in vain.
async function saysWhatWasDeleted({ visit, sees, press, type, look }, url) {
    await visit(`${url}/console/#/t/logs/partitions`);
    await press('Empty topic');
    await type('Type “logs” to confirm', 'logs');
    await press('Delete');
    await sees('2 of 2 messages were deleted.');
    await look('empty-failed');
}

play(async ports => {
    const shared = {
        'controller.quorum.voters': `2@127.0.0.1:${ports[4]}`, 'broker.session.timeout.ms': 300_000, 'replica.lag.time.max.ms': 300_000,
    };
    const brokerOnly = id => id !== 2 && { 'process.roles': 'broker', 'listeners': `PLAINTEXT://127.0.0.1:${ports[id * 3 - 3]}` };
    const [browser, ...brokers] = await Promise.all(
        [openBrowser(), ...ids.map(id => startBroker(ports.slice(id * 3 - 3), { 'node.id': id, ...shared, ...brokerOnly(id) }))]);
    const [first, second] = brokers;
    first.tool('topics', '--create', '--topic', 'orders', '--replica-assignment', '1:2:3,2:3:1,3:1:2', '--config', 'min.insync.replicas=2');
    first.tool('topics', '--create', '--topic', 'logs', '--replica-assignment', '2:1');
    const producer = await connected(first.client().producer());
    await producer.send({ topic: 'orders', messages: Array.from({ length: 30 }, (_, at) => ({ value: 'order', partition: at % 3 })) });
    await producer.send({ topic: 'logs', messages: [{ value: 'a' }, { value: 'b' }] });
    first.tool('consumer-groups', '--group', 'billing', '--topic', 'orders', '--reset-offsets', '--to-offset', '1', '--execute');

    await reassignsWithinMinimum(browser, first.url);
    await warnsOfStopping(browser);
    await marksWhatIsMissing(browser, brokers);
    await offersOtherConsoles(browser, brokers);
    await saysWhatWasDeleted(browser, second.url);
});
