// What the scenarios of this folder play on: brokers of BROKER_HOME, KafkaJS, and Chromium. With SCREENSHOTS, a folder, each page that a
// scenario looks at is saved there and checked for accessibility. LAG_MS delays each call of a page by up to that long, to expose races.
const assert = require('node:assert/strict');
const { spawn, execFileSync } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { setTimeout: pause } = require('node:timers/promises');
const { Kafka, logLevel } = require('kafkajs');
const { chromium } = require('playwright-core');

const executable = path.resolve(process.env.BROKER_HOME, 'kafka-broker');
const deadlineMs = 60_000;
// By itself KafkaJS gives a connection one second, and a coordinator that loads about ten.
const patience = { connectionTimeout: 30_000, retry: { retries: 30, maxRetryTime: 2000 } };
const cleanUps = [];
const complaints = [];
const pages = [];

/** For a step that has no timeout of its own, such as a fetch. */
const inTime = async step => Promise.race([step(), pause(deadlineMs).then(() => assert.fail(`never ended: ${step}`))]);

async function until(holds) {
    for (const end = Date.now() + deadlineMs; !await holds(); await pause(50)) assert.ok(Date.now() < end, `never true: ${holds}`);
}

/** Ports are those for clients, controllers and HTTP. */
async function startBroker([port, controllerPort, httpPort], properties = {}) {
    const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'console-'));
    fs.writeFileSync(path.join(folder, 'node.properties'), Object.entries({
        'process.roles': 'broker,controller',
        'node.id': 1,
        'log.dirs': 'data',
        'listeners': `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
        'controller.listener.names': 'CONTROLLER',
        'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
        'http.listener': `127.0.0.1:${httpPort}`,
        'offsets.topic.num.partitions': 3,
        'offsets.topic.replication.factor': 1,
        'transaction.state.log.num.partitions': 1,
        'group.initial.rebalance.delay.ms': 0,
        ...properties,
    }).map(pair => pair.join('=')).join('\n'));
    const broker = spawn(executable, ['start', 'node.properties', '--auto-format'],
        { cwd: folder, env: { ...process.env, CLUSTER_ID: 'q1Sh-9_ISia_zwGINzRvyQ' }, stdio: ['ignore', 'pipe', 'inherit'] });
    broker.stdout.on('data', lines => String(lines).includes('could not be made') && complaints.push(String(lines)));
    let log = '';
    broker.stdout.on('data', lines => log += lines);
    const ended = once(broker, 'exit');
    const stop = signal => broker.kill(signal) && ended;
    cleanUps.push(() => fs.rmSync(folder, { recursive: true }), () => stop('SIGKILL'));
    const url = `http://127.0.0.1:${httpPort}`;
    await until(() => fetch(`${url}/health/ready`).then(answer => answer.ok, () => false));
    return {
        url,
        stop,
        folder,
        pid: broker.pid,
        log: () => log,
        client: options => new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING, ...patience, ...options }),
        tool: (...words) => execFileSync(executable, [...words, '--bootstrap-server', `127.0.0.1:${port}`], { timeout: deadlineMs }),
    };
}

/** Starts a program without blocking the servers of this process. The promise's `output` is what it has printed so far. */
function run(program, words, { input = '', ...variables } = {}) {
    const child = spawn(program, words, { env: { ...process.env, ...variables } });
    const ended = Object.assign(once(child, 'close').then(([code]) => ({ code, output: ended.output })), { output: '', child });
    for (const stream of [child.stdout, child.stderr]) stream.on('data', text => ended.output += text);
    child.stdin.on('error', () => {}).end(input);
    cleanUps.push(() => child.kill('SIGKILL') && ended);
    return ended;
}

async function outputOf(running) {
    const { code, output } = await running;
    assert.equal(code, 0, output);
    return output;
}

async function connected(client) {
    await client.connect();
    return client;
}

function delayCalls(lagMs) {
    const { fetch, setTimeout } = window;
    const lag = () => new Promise(done => setTimeout(done, Math.random() * lagMs / 2));
    window.fetch = (...request) => lag().then(() => fetch(...request)).finally(lag);
}

// The console marks its page only in a later task. Until then, a scenario would take the previous page for the next one.
const markBusyAtOnce = () => navigation.addEventListener('navigate', ({ hashChange }) => {
    if (hashChange) document.querySelector('main').ariaBusy = 'true';
});

/** A page, with short ways to what scenarios do all the time. Errors of its scripts and requests to other hosts fail the scenario. */
async function openBrowser() {
    const executablePath = process.env.CHROMIUM ?? execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim();
    const browser = await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-quic', '--disable-background-networking'] });
    cleanUps.push(() => browser.close());
    const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, locale: 'en-US', timezoneId: 'Europe/Berlin' });
    await context.addInitScript(markBusyAtOnce);
    if (process.env.LAG_MS) await context.addInitScript(delayCalls, Number(process.env.LAG_MS));
    const page = await context.newPage();
    pages.push(page);
    // The page keeps refreshing, so a scenario's route may be in the middle of a request when the browser closes.
    cleanUps.push(() => page.unrouteAll({ behavior: 'ignoreErrors' }));
    page.setDefaultTimeout(deadlineMs);
    page.on('pageerror', error => complaints.push(error.stack));
    page.on('console', line => line.type() === 'error' && !line.text().startsWith('Failed to load') && complaints.push(line.text()));
    page.on('request', request => request.url().startsWith('http://127.0.0.') || complaints.push(`asked for ${request.url()}`));
    const front = page.locator('body, dialog[open]').last();
    const named = (role, name) => front.getByRole(role, { name, exact: true }).first();
    // The previous page stays, and takes input, until the next one has loaded.
    const arrival = () => page.locator('main:not([aria-busy]) h1').first().waitFor();
    return {
        page,
        named,
        visit: address => page.goto(address).then(arrival),
        sees: text => page.getByText(text).filter({ visible: true }).first().waitFor(),
        press: name => named('button', name).click(),
        type: (label, text) => front.getByLabel(label, { exact: true }).fill(text),
        choose: (label, option) => named('combobox', label).selectOption({ label: option }),
        follow: name => named('link', name).click().then(arrival),
        look: name => look(page, name),
    };
}

const hasButtonOutOfView = () => [...document.querySelectorAll('dialog[open]')].some(
    dialog => [...dialog.querySelectorAll('button')].at(-1).getBoundingClientRect().bottom > dialog.getBoundingClientRect().bottom);

async function look(page, name) {
    if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth)) complaints.push(`${name} is wider than the window`);
    if (await page.evaluate(hasButtonOutOfView)) complaints.push(`${name} has a button below the edge of its dialog`);
    if (!process.env.SCREENSHOTS) return;
    await page.screenshot({ path: path.join(process.env.SCREENSHOTS, `${name}.png`), caret: 'initial' });
    if (!await page.evaluate(() => 'axe' in window)) await page.evaluate(require('axe-core').source);
    const { violations } = await page.evaluate(() => window.axe.run({ runOnly: ['wcag2a', 'wcag2aa'], resultTypes: ['violations'] }));
    complaints.push(...violations.map(found => `${name}: ${found.help}: ${found.nodes[0].html}`));
}

// A timeout only says what was missing. What the page showed instead usually says why.
const describe = async page => `${page.url()} showed:\n${await page.locator('body').innerText().catch(String)}`;

async function play(scenario) {
    // Otherwise an error in a callback would end this process, and leave its brokers running.
    process.on('uncaughtException', error => complaints.push(error.stack));
    await scenario(process.argv.slice(2).map(Number))
        .catch(async error => complaints.push(error.stack, ...await Promise.all(pages.map(describe))));
    // Before the clean-up too, which may take long.
    const early = complaints.length;
    complaints.forEach(complaint => console.error(complaint));
    for (const cleanUp of cleanUps.reverse()) await inTime(cleanUp).catch(error => complaints.push(error.stack));
    complaints.slice(early).forEach(complaint => console.error(complaint));
    process.exit(complaints.length === 0 ? 0 : 1);
}

module.exports = { connected, executable, inTime, openBrowser, outputOf, play, run, startBroker, until };
