// Three nodes: replication factor, maintenance, a refused drain, a reassignment, an election; findings, defaults, several topics at once.
// Arguments: nine ports.
const assert = require('node:assert/strict');
const { connected, openBrowser, play, startBroker, until } = require('./stage.js');

const ids = [1, 2, 3];

async function pausesBalancer(sees, press) {
    await sees('The balancer acts only when you tell it to. No replicas are being moved.');
    await press('Pause the balancer');
    await sees('The balancer is paused.');
    await press('Resume the balancer');
    await sees('The balancer acts only when you tell it to.');
}

async function resumesByDoubleClick(page, row) {
    await row.getByRole('button', { name: 'Resume' }).click();
    await row.getByRole('button', { name: 'Decommission' }).dispatchEvent('click', { detail: 2 });
    assert.equal(await page.locator('dialog').count(), 0);
}

async function shortensDefaultRetention({ sees, press, follow, type }, submit) {
    await follow('Cluster defaults');
    await type('Filter', 'log.retention.ms');
    await press('Edit log.retention.ms');
    await type('Value', '1.5 days');
    await submit();
    await sees('Messages are deleted once they are older than 1.5 days.');
    await submit();
    await sees('129600000');
}

play(async ports => {
    const voters = ids.map(id => `${id}@127.0.0.1:${ports[id * 3 - 2]}`);
    const [first] = await Promise.all(ids.map(id =>
        startBroker(ports.slice(id * 3 - 3), { 'node.id': id, 'controller.quorum.voters': voters, 'balance.disk.percent': 100 })));
    const admin = await connected(first.client().admin());
    await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 6, replicationFactor: 1 }], waitForLeaders: false });

    const { page, visit, sees, press, follow, type, named, look } = await openBrowser();
    const row = index => page.locator('tbody tr').nth(index);
    const submit = () => page.locator('dialog button.primary').click();
    // The page recovers by itself from a first load that fails.
    await page.route('**/api/nodes', route => route.abort(), { times: 1 });
    await visit(`${first.url}/console/#/nodes`);
    await sees('This page cannot be shown');
    await pausesBalancer(sees, press);
    await press('Change replication factor');
    await page.getByLabel('Topic', { exact: true }).fill('orders');
    await page.getByLabel('Replicas').fill('3');
    await submit();
    for (const id of ids) await row(id - 1).getByRole('cell', { name: '6', exact: true }).waitFor();
    await row(2).getByRole('button', { name: 'Drain' }).click();
    await submit();
    await sees(/every other broker already has a replica/);
    await press('Cancel');
    await press('Reassign');
    await page.getByLabel('Topic', { exact: true }).fill('orders');
    await page.getByLabel('Partition').fill('0');
    const { topics } = await admin.fetchTopicMetadata({ topics: ['orders'] });
    const { leader } = topics[0].partitions.find(partition => partition.partitionId === 0);
    await page.getByLabel('Replicas').fill([...ids.filter(id => id !== leader), leader].join(', '));
    await submit();
    await press('Elect preferred leaders');
    await sees('1 of 1 partitions');
    await press('Balance');
    await sees('1 partitions will change');
    await submit();
    await row(1).getByRole('button', { name: 'Maintenance' }).click();
    await submit();
    await sees('May be stopped');
    await look('nodes');
    await page.emulateMedia({ colorScheme: 'dark' });
    await look('nodes-dark');
    await resumesByDoubleClick(page, row(1));

    await follow('Overview');
    await sees('min.insync.replicas is 1');
    await look('findings-dark');
    await page.emulateMedia({ colorScheme: 'light' });
    await look('findings');
    await shortensDefaultRetention({ sees, press, follow, type }, submit);
    await look('defaults');
    await visit(`${first.url}/console/#/b/2/partitions`);
    await sees('Log directories');
    await look('broker');

    await admin.createTopics({ topics: ['tmp-1', 'tmp-2'].map(topic => ({ topic, numPartitions: 1 })), waitForLeaders: false });
    await follow('Topics');
    for (const topic of ['tmp-1', 'tmp-2']) await named('checkbox', `Select ${topic}`).click();
    await look('selected');
    await press('Delete topics');
    await type('Type “2” to confirm', '2');
    await submit();
    await until(async () => String(await admin.listTopics()) === 'orders');
});
