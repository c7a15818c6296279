// Single sign-on behind a proxy with a path. Two tabs work for WORK_SECONDS, with tokens of TOKEN_SECONDS.
const assert = require('node:assert/strict');
const http = require('node:http');
const { setTimeout: pause } = require('node:timers/promises');
const { allow, listenerProperties, secret, startIssuer } = require('./issuer');
const { inTime, openBrowser, play, startBroker, until } = require('./stage');

const markup = '<img src=x>"\n';
const ownHeader = { 'X-Kafka-Console': '1' };

/** Returns all that passes it, which is all that a browser can know of the console. */
function startProxy(port, target) {
    const passed = [];
    http.createServer((request, response) => {
        const headers = { ...request.headers, 'x-forwarded-for': '127.0.0.1', 'accept-encoding': 'identity' };
        const address = target + request.url.replace('/ops/kafka/', '/console/');
        request.pipe(http.request(address, { method: request.method, headers }, answer => {
            passed.push(request.url, ...answer.rawHeaders);
            answer.on('data', bytes => passed.push(String(bytes))).on('error', () => response.destroy());
            answer.pipe(response.writeHead(answer.statusCode, answer.headers));
        }).on('error', () => response.destroy()));
    }).listen(port, '127.0.0.1');
    return passed;
}

const reading = page => page.evaluate(async () => {
    const response = await fetch('api/records?topic=orders&from=oldest', { signal: AbortSignal.timeout(60_000) });
    await response.body.cancel();
    return response.status;
});

async function begin({ browser, url }) {
    await inTime(() => browser.page.context().clearCookies());
    await browser.page.goto('about:blank');
    await browser.visit(`${url}#/topics`);
    await browser.press('Log in with single sign-on');
    await browser.named('button', 'Allow').waitFor();
}

async function signOn(site) {
    await begin(site);
    await site.browser.press('Allow');
    await site.browser.named('link', 'orders').waitFor();
    assert.equal(site.browser.page.url(), `${site.url}#/topics`);
}

async function work(site) {
    const { browser, issuer, url, logged } = site;
    await signOn(site);
    await browser.press('ann');
    await browser.sees(`Group:${markup}`);
    await browser.look('user');
    const second = await browser.page.context().newPage();
    await second.goto(url);
    const end = Date.now() + (process.env.WORK_SECONDS ?? 1.2 * issuer.seconds) * 1000;
    for (; Date.now() < end; await pause(250)) assert.deepEqual(await Promise.all([browser.page, second].map(reading)), [200, 200]);
    await inTime(() => second.close());

    issuer.isDown = true;
    await logged('could not refresh the token of User:ann');
    issuer.isDown = false;
    issuer.roles.ann = [];
    await until(async () => await reading(browser.page) === 403);
    delete issuer.roles.ann;
    await logged(/console session of User:ann has ended.*invalid_grant/);
    await until(async () => await reading(browser.page) === 401);
    assert.equal(issuer.prompts, 1);

    issuer.roles.ann = ['shop'];
    await signOn(site);
    issuer.claims = { sub: 'ANONYMOUS' };
    await logged('the refreshed token names another user');
    await until(async () => await reading(browser.page) === 401);
    issuer.claims = {};
    await signOn(site);
    issuer.isDown = true;
    await logged('has ended: the token has expired');
    assert.equal(await reading(browser.page), 401);
    issuer.isDown = false;
}

async function mistakes(site) {
    const { browser, issuer, url, logged } = site;
    async function refused(address, options, cause) {
        const response = await fetch(address, { ...options, signal: AbortSignal.timeout(60_000) });
        assert.ok(response.status >= 400 && !response.headers.get('Set-Cookie')?.includes('kafka-console'), address);
        assert.ok(!(await response.text()).includes('<img'));
        await logged(cause);
    }
    await begin(site);
    const [{ name, value }] = await browser.page.context().cookies(`${url}api/callback`);
    const [request] = await Promise.all([browser.page.waitForRequest(/api\/callback/), browser.press('Allow')]);
    await browser.named('link', 'orders').waitFor();
    const back = request.url(), headers = { Cookie: `${name}=${value}` };
    await refused(back, {}, 'The state of this sign-on is unknown');
    await refused(back.replace('state=', 'state=0'), { headers: { Cookie: headers.Cookie.replace('on-', 'on-0') } }, 'The state of');
    await refused(back, { headers: { Cookie: `${name}=9${value}` } }, 'The state of');
    await refused(back.replace('iss=', 'iss=x'), { headers }, 'of another issuer');
    await refused(back.replace(/code=[^&]*/, `error=${encodeURIComponent(markup)}`), { headers }, 'has sent no code');
    await refused(back, { headers }, /no token for the code.*invalid_grant/);
    const post = body => ({ method: 'POST', headers: ownHeader, body: JSON.stringify(body) });
    await refused(`${url}api/sign-on`, post({ target: '//127.0.0.3/' }), 'must be a page of the console');
    await refused(`${url}api/login`, post({ token: issuer.issued.at(-1).id_token }), 'aud is "console"');

    // A further sign-on ends the session whose cookie it replaces.
    await signOn(site);
    await inTime(() => browser.page.evaluate(options => fetch('api/sign-on', options), post({})));
    assert.equal(await reading(browser.page), 401);

    await begin(site);
    const now = Math.floor(Date.now() / 1000);
    issuer.claims = { iat: now - 60, exp: now - 1 };
    await browser.press('Allow');
    await browser.sees('Compare the clocks');

    issuer.claims = { aud: 'other' };
    await begin(site);
    await browser.press('Allow');
    await browser.sees('expected "kafka", but aud is "other"');
    await browser.look('refused');
}

play(async ports => {
    const url = `http://127.0.0.1:${ports[6]}/ops/kafka/`;
    const issuer = await startIssuer(ports[5], { ann: ['shop', markup] }, url);
    issuer.seconds = Number(process.env.TOKEN_SECONDS ?? 16);
    const broker = await startBroker(ports, {
        ...listenerProperties(issuer.url, ports),
        'audit.events': 'logins',
        'console.url': url,
        'console.oidc.client.id': 'console',
        'console.oidc.client.secret': secret,
        'console.oidc.parameters': 'prompt=consent&resource=urn:kafka',
    });
    broker.tool('topics', '--create', '--topic', 'orders');
    allow(broker, 'Group:shop', '--operation', 'Read', '--topic', 'orders');
    const passed = startProxy(ports[6], broker.url);
    let seen = 0;
    async function logged(text) {
        await until(() => broker.log().slice(seen).match(text)).catch(() => assert.fail(`${text} is not in ${broker.log().slice(seen)}`));
        seen = broker.log().length;
    }
    const site = { browser: await openBrowser(), issuer, url, logged };

    await work(site);
    await signOn(site);
    assert.ok(await issuer.hasLastRefreshToken());
    await inTime(() => site.browser.page.evaluate(headers => fetch('api/logout', { method: 'POST', headers }), ownHeader));
    await until(async () => !await issuer.hasLastRefreshToken());
    await mistakes(site);

    assert.ok(broker.log().includes(`"groups":${JSON.stringify([markup, 'shop'])}`));
    assert.ok(broker.log().includes('"groups":["shop"]'));
    const visible = broker.log() + passed.join('');
    const secrets = [secret, ...issuer.issued.flatMap(tokens => [tokens.access_token, tokens.refresh_token, tokens.id_token])];
    assert.deepEqual(secrets.filter(text => visible.includes(text.slice(-30))), []);
});
