// Prints the CPU of small produce requests with 200 groups, as a share of that with none. Two brokers run at once, and change places.
const fs = require('node:fs');
const { allow, listenerProperties, serviceToken, startIssuer, tokenOptions } = require('./issuer');
const { executable, outputOf, play, run, startBroker } = require('./stage');

const rounds = 61;

function ticksOf(pid) {
    const fields = fs.readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ');
    return Number(fields[11]) + Number(fields[12]);
}

play(async ports => {
    const issuer = await startIssuer(ports[10], { member: Array.from({ length: 200 }, (_, index) => `team-${index}`), alone: [] });
    const sides = await Promise.all([ports, ports.slice(5)].map(async own => {
        const broker = await startBroker(own, listenerProperties(issuer.url, own));
        broker.tool('topics', '--create', '--topic', 'orders');
        for (const principal of ['User:alone', 'Group:team-150', 'Group:others']) allow(broker, principal, '--topic', 'orders');
        return async name => {
            const options = tokenOptions(broker, own[3], await serviceToken(issuer, name)), before = ticksOf(broker.pid);
            await outputOf(run(executable, [
                'producer-perf-test', '--topic', 'orders', '--num-records', '30000', '--record-size', '100', '--throughput', '-1',
                ...options, '--command-property', 'batch.size=1', 'linger.ms=0']));
            return ticksOf(broker.pid) - before;
        };
    }));
    const ratios = [];
    for (; ratios.length < rounds; sides.reverse()) {
        const [withGroups, without] = await Promise.all([sides[0]('member'), sides[1]('alone')]);
        ratios.push((withGroups / without).toFixed(3));
    }
    console.log(`CPU with 200 groups, by that with none: median ${ratios.sort()[rounds >> 1]}, ${ratios[0]} to ${ratios.at(-1)}`);
});
