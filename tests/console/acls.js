// Where a topic without ACLs is open, the console asks before its first ACL, and keeps it closed after its last. Arguments: three ports.
const { openBrowser, play, startBroker } = require('./stage.js');

const properties = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required '
        + 'username="admin" password="secret" user_admin="secret";',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:ANONYMOUS',
    'allow.everyone.if.no.acl.found': 'true',
};

play(async ports => {
    const [broker, { page, visit, sees, press, type }] = await Promise.all([startBroker(ports, properties), openBrowser()]);
    await visit(`${broker.url}/console/#/security/acls`);
    await type('User', 'admin');
    await type('Password', 'secret');
    await press('Log in');
    await press('Add ACL');
    await type('Principal', 'shop');

    // A warning confirms only the ACL that it was about.
    for (const name of ['order', 'orders']) {
        await type('Name', name);
        await press('Save');
        await sees(`the first ACL of Topic ${name} may lock out all who have no ACL. Press the button again to confirm.`);
    }
    await press('Save');
    await sees('User:shop');

    for (const result of ['Nobody:placeholder', 'would open Topic orders to everybody']) {
        await page.locator('main').getByRole('button', { name: 'Remove' }).click();
        await press('Remove');
        await sees(result);
        await page.locator('main').getByText('User:shop').waitFor({ state: 'detached' });
    }
});
