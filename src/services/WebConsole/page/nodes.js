// The brokers with maintenance and drains, the balancer, reassignments and leader elections: #/nodes.
import { mayChange } from './api.js';
import { badge, button, card, h, heading, link, notice, patch, toast } from './dom.js';
import { confirmingFactor } from './factors.js';
import { duration, size } from './format.js';
import { checkbox, field, input, openForm, trimmed } from './forms.js';
import { actions, column, figure, table } from './table.js';
import { t } from './texts.js';

const tones = { up: 'good', down: 'bad', lost: 'bad', unregistered: 'bad' };

const stateName = state => ({
    up: t('Running'), down: t('Down'), lost: t('Lost'), unregistered: t('Not registered'), stopping: t('Stopping'),
    maintenance: t('Maintenance'), returning: t('Returning'), draining: t('Draining'), drained: t('Drained'),
    decommissioning: t('Decommissioning'),
})[state] ?? state;

/** The controller words its advice for the command line. */
const inPageWords = (text, acceptance = '') => text
    .replace('--accept-unavoidable', `“${acceptance}”`)
    .replace(/run kafka-broker nodes add-voter ID/, `press “${t('Make a voter')}”`)
    .replace(/kafka-broker nodes resume \d+/g, `“${t('Resume')}”`)
    .replace('kafka-broker balance --resume', `“${t('Resume the balancer')}”`)
    .replace(/kafka-broker balance(?! -)/, `“${t('Balance')}”`);

const acceptanceOf = operation =>
    operation === 'Maintenance' ? t('Also if a topic has no replica to spare') : t('Also if the quorum then has no voter to spare');

const stopAdvice = ({ stopObstacle }) =>
    stopObstacle ? h('small.bad', h('strong', t('Do not stop:')), ' ', inPageWords(stopObstacle))
    : h('small.good', t('May be stopped'));

const accept = operation => checkbox(acceptanceOf(operation), { name: 'acceptsUnavoidable', value: 'true' });

const policyOf = status => status.isPaused ? t('The balancer is paused.') : {
    manual: t('The balancer acts only when you tell it to.'),
    repair: t('The balancer repairs by itself, but evens out the load only when you tell it to.'),
    auto: t('The balancer repairs and evens out the load by itself.'),
}[status.mode];

// An estimate would mislead while nothing is being copied, and when it is shorter than the balancer's rounds.
const progressOf = status => status.movesLeft === 0 ? status.reassignments.length === 0 && t('No replicas are being moved.')
    : status.secondsLeft < 10 || status.reassignments.length === 0
        ? t('{0} steps and {1} are left.', status.movesLeft, size(status.bytesLeft))
        : t('{0} steps and {1} are left, about {2}.', status.movesLeft, size(status.bytesLeft), duration(1000 * status.secondsLeft));

const topicField = () => field(t('Topic'), input('topic', { required: true }));

function reassign(view) {
    const send = confirmingFactor(view, 'partitions/reassign');
    openForm({
        title: t('Reassign'),
        content: [
            topicField(),
            field(t('Partition'), input('partition', { type: 'number', min: 0, required: true })),
            field(t('Replicas'), input('replicas', { required: true, pattern: String.raw`\d+([, ]+\d+)*`, placeholder: '1, 2, 3' }),
                t('All brokers that are to have a replica. The first is the preferred leader.')),
        ],
        action: t('Reassign'),
        async submit(values) {
            const { topic, partition } = trimmed(values);
            const replicas = values.replicas.split(/[, ]+/).map(id => ({ id }));
            const { topicId } = await view.ask('topic', { topic });
            await send({ topic, topicId, partition, replicas });
        },
    });
}

function changeFactor(view) {
    const send = confirmingFactor(view, 'nodes/alter');
    openForm({
        title: t('Change replication factor'),
        content: [topicField(), field(t('Replicas'), input('factor', { type: 'number', min: 1, required: true }))],
        action: t('Change replication factor'),
        submit: values => send({ operation: 'ChangeReplicationFactor', ...trimmed(values) }),
    });
}

async function elect(view) {
    const { elected, needed } = await view.change('leaders/elect');
    toast(t('{0} of {1} partitions have their preferred leader back.', elected, needed));
}

const alterNodes = (view, parameters) => view.change('nodes/alter', parameters).catch(error => {
    throw new Error(inPageWords(error.message, acceptanceOf(parameters.operation)));
});

const nodeColumns = () => [
    column(t('Name'), node => node.isBroker ? link(t('Broker {0}', node.id), 'b', node.id) : t('Controller {0}', node.id)),
    column(t('Rack'), 'rack'),
    column(t('State'), node => [
        node.states.map(state => [badge(stateName(state), tones[state] ?? 'warn'), ' ']),
        node.states.includes('maintenance') && node.states.includes('up') && stopAdvice(node),
    ], 'wrap'),
    column(t('Quorum'), node => node.isVoter ? badge(t('Voter'), 'accent') : null),
    column(t('Version'), 'release', 'minor'),
    figure(t('Disk'), 'diskPercent', percent => percent === null ? null : `${percent} %`),
    figure(t('Replicas'), 'replicas'),
    figure(t('Leaders'), 'leaders'),
];

export default async function nodesPage(view) {
    const mayAlter = mayChange('Alter');
    const alter = parameters => alterNodes(view, parameters);
    const report = promise => promise.catch(error => toast(error.message));
    const confirm = (title, content, parameters, isDangerous) => openForm({
        title, content, action: title, isDangerous, submit: values => alter({ ...parameters, ...trimmed(values) }),
    });
    const nodeButton = (title, text, operation, node, ...more) => button(
        title, () => confirm(title, [h('p', text), more], { operation, broker: node.id }, operation === 'Decommission'), 'quiet');
    const nodeActions = node => node.states.length > 1 && !node.states.includes('returning')
        ? button(t('Resume'), () => report(alter({ operation: 'ResumeNode', broker: node.id })), 'quiet')
        : [
            node.isController && !node.isVoter
                && nodeButton(t('Make a voter'), t('Node {0} joins the controller quorum.', node.id), 'AddVoter', node),
            nodeButton(t('Maintenance'), t('Node {0} transfers its leaderships to other brokers.', node.id), 'Maintenance', node,
                accept('Maintenance')),
            node.isBroker && nodeButton(t('Drain'), t('All replicas leave broker {0}.', node.id), 'Drain', node),
            nodeButton(t('Decommission'), t('Node {0} is drained, and unregistered once it has stopped.', node.id), 'Decommission', node,
                node.isVoter && h('p', t('It also leaves the controller quorum.')),
                node.isVoter && accept('Decommission')),
        ];
    const balance = async () => {
        const plan = await view.change('nodes/alter', { operation: 'BalanceOnce', isDryRun: true });
        const summary = t('{0} partitions will change, and {1} will be copied.', plan.partitions, size(plan.bytes));
        confirm(t('Balance'), h('p', summary), { operation: 'BalanceOnce' });
    };
    const cancel = ({ topic, partition }, topicId) => report(view.change('partitions/reassign', { topic, topicId, partition }));

    const content = h('div.stack');
    await view.watch(async () => {
        const status = await view.ask('nodes');
        patch(content, [
            h('div.row', h('p.grow', policyOf(status), ' ', progressOf(status)), mayAlter && [
                status.isBalancing && button(t('Cancel balancing'), () => report(alter({ operation: 'Cancel' }))),
                button(status.isPaused ? t('Resume the balancer') : t('Pause the balancer'),
                    () => report(alter({ operation: status.isPaused ? 'Resume' : 'Pause' })), '', { 'data-key': 'pause' }),
            ]),
            status.obstacles.map(obstacle => notice('warn', inPageWords(obstacle))),
            card(t('Nodes'), table([
                ...nodeColumns(),
                mayAlter && actions(node => node.id, nodeActions),
            ], status.nodes)),
            status.reassignments.length > 0 && card(t('Reassignments'), table([
                column(t('Topic'), row => link(row.topic, 't', row.topic), 'wrap'),
                figure(t('Partition'), 'partition'),
                column(t('Leaves'), row => row.removing.join(', ')),
                column(t('Moves to'), row => row.adding.join(', ')),
                mayAlter && actions(row => [row.topic, row.partition], row =>
                    button(t('Cancel'), () => cancel(row, status.topicIds[row.topic]), 'quiet.bad')),
            ], status.reassignments)),
            status.pinned.length > 0 && card(t('Placed by hand'), table([
                column(t('Topic'), topic => link(topic, 't', topic), 'wrap'),
                mayAlter && actions(topic => topic, topic => button(t('Let the balancer move it'),
                    () => report(alter({ operation: 'Adopt', topic, topicId: status.topicIds[topic] })), 'quiet')),
            ], status.pinned)),
        ]);
    });
    return [
        heading(t('Nodes'), null, mayAlter && [
            button(t('Elect preferred leaders'), () => report(elect(view))),
            button(t('Reassign'), () => reassign(view)),
            button(t('Change replication factor'), () => changeFactor(view)),
            button(t('Balance'), () => report(balance()), 'primary'),
        ]),
        content,
    ];
}
