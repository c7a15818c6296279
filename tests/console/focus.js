// A refresh keeps the focus on a control that is still the same, and never turns a control into another. Arguments: four ports.
const assert = require('node:assert/strict');
const { connected, openBrowser, play, startBroker, until } = require('./stage.js');

/** What Enter would do: the name of the control that has the focus, after the first cell of its row. */
const focusOf = page => page.evaluate(() => {
    const control = document.activeElement;
    return control.matches('button, a') ? [control.closest('tr')?.cells[0].innerText, control.ariaLabel ?? control.innerText] : null;
});

async function assertNoOtherControl(page, control, change) {
    await control.focus();
    const before = await focusOf(page);
    assert.ok(before);
    await change();
    assert.deepEqual(await focusOf(page) ?? before, before);
}

async function assertKeepsFocus(page, control, change) {
    const element = await control.elementHandle();
    await element.focus();
    await change();
    assert.ok(await element.evaluate(kept => kept === document.activeElement));
}

async function addsButton({ page, visit, named }, { url, registry }) {
    const register = type => until(async () => (await fetch(`${registry}/subjects/orders/versions`, {
        method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ schema: `"${type}"` }),
    })).ok);
    await register('int');
    await visit(`${url}/console/#/s/orders`);
    await assertNoOtherControl(page, named('button', 'Set compatibility'),
        () => register('long').then(() => named('button', 'Delete version').waitFor()));
}

async function addsRow({ page, visit, named, sees }, { url, broker, admin }) {
    const limit = (user, rate) => broker.tool('configs', '--alter', '--user', user, '--add-config', `request_percentage=${rate}`);
    limit('bob', 10);
    await visit(`${url}/console/#/security/quotas`);
    await assertKeepsFocus(page, named('button', 'Remove'), () => limit('bob', 77) && sees('77'));
    await assertNoOtherControl(page, named('button', 'Remove'), () => limit('ann', 10) && sees(/\bann\b/));

    await visit(`${url}/console/#/topics?filter=shop`);
    for (const [role, name, topic] of [['link', 'shop-m', 'shop-l'], ['button', 'Keep shop-l at the top', 'shop-k']]) {
        await assertNoOtherControl(page, named(role, name), () => admin.createTopics({ topics: [{ topic }] }).then(() => sees(topic)));
    }
}

async function movesOffset({ visit, page, named }, { url, broker }) {
    const producer = await connected(broker.client().producer());
    await producer.send({ topic: 'shop-m', messages: Array.from({ length: 9 }, () => ({ value: 'order' })) });
    const commit = offset =>
        broker.tool('consumer-groups', '--group', 'billing', '--topic', 'shop-m', '--reset-offsets', '--to-offset', offset, '--execute');
    commit('3');
    await visit(`${url}/console/#/g/billing`);
    await assertKeepsFocus(page, named('link', '3'), () => commit('7') && named('link', '7').waitFor());
}

async function flipsSwitch({ page, visit, named }, { url }) {
    const flip = result => () => page.keyboard.press('Enter').then(() => result.waitFor());
    await visit(`${url}/console/#/topics?filter=shop`);
    await assertKeepsFocus(page, named('checkbox', 'Select shop-k'), flip(page.getByRole('checkbox', { checked: true })));
    await assertKeepsFocus(page, named('button', 'Keep shop-k at the top'), flip(page.getByRole('button', { pressed: true })));
    await visit(`${url}/console/#/nodes`);
    await assertKeepsFocus(page, named('button', 'Pause the balancer'), flip(named('button', 'Resume the balancer')));
    await visit(`${url}/console/#/t/shop-m?from=live`);
    await assertKeepsFocus(page, named('button', 'Stop'), flip(named('button', 'Continue')));
}

play(async ports => {
    const registry = `http://127.0.0.1:${ports[3]}`;
    const [broker, browser] = await Promise.all([startBroker(ports, { 'schema.registry.listeners': registry }), openBrowser()]);
    const admin = await connected(broker.client().admin());
    await admin.createTopics({ topics: [{ topic: 'shop-m' }] });
    for (const step of [addsButton, addsRow, movesOffset, flipsSwitch]) await step(browser, { url: broker.url, registry, broker, admin });
});
