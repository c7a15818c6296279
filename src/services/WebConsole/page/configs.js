// The properties of a topic, a broker or the cluster; those that somebody has set come first.
import { badge, button, h, toast } from './dom.js';
import { duration, number, size, unknown } from './format.js';
import { askAgain, checkbox, field, input, openForm } from './forms.js';
import { actions, column, list } from './table.js';
import { t } from './texts.js';
import { unitHint, withoutUnit } from './units.js';

export function configList(view, type, name, isEditable, topicId = undefined) {
    const isOwn = config => config.source === `Dynamic${type}`;
    const sources = { DynamicBroker: t('Set for the broker'), DynamicDefaultBroker: t('Set for all brokers'), StaticBroker: t('File') };
    const source = config => [
        isOwn(config) ? badge(t('Set here'), 'accent') : badge(sources[config.source] ?? t('Default')),
        config.otherwise && config.otherwise !== config.value && h('small', t('otherwise {0}', config.otherwise)),
    ];

    function edit(config) {
        const value = input('value', { value: config.value, type: config.isSensitive && 'password', required: config.isSensitive });
        const hints = [config.text, unitHint(config.name), !config.isSensitive && t('An empty field means the default.')];
        const onchange = event => value.toggleAttribute('disabled', event.target.checked);
        let confirmed;
        const dialog = openForm({
            title: config.name,
            content: [
                field(t('Value'), value, hints.filter(Boolean).join(' ')),
                isOwn(config) && checkbox(t('Go back to the default'), { onchange }),
            ],
            action: t('Save'),
            async submit(values) {
                // An empty value that is already set stays: an empty cleanup.policy, for one, keeps every message.
                const isCleared = values.value?.trim() === '' && !(isOwn(config) && config.value === '');
                const wanted = isCleared ? null : withoutUnit(config.name, values.value) ?? null;
                const configs = [{ name: config.name, value: wanted }];
                const loss = wanted !== confirmed && describeLoss(await view.ask('configs/loss', { type, name, configs }));
                confirmed = wanted;
                if (loss) throw askAgain(loss);
                await view.change('configs/set', { type, name, topicId, configs });
                toast(t('Saved {0}.', config.name));
                dialog.close();
                // What is set has moved to the top.
                scrollTo(0, 0);
            },
        });
    }

    return list(view, {
        load: choices => view.ask('configs', { ...choices, type, name }),
        columns: [
            column(t('Name'), config => [h('code', config.name), h('small.minor', config.text)], 'wrap'),
            column(t('Value'), describe, 'wrap'),
            column(t('Source'), source, 'wrap.minor'),
            isEditable && actions(config => config.name, config => !config.isReadOnly
                && button(t('Edit'), () => edit(config), 'quiet.accent', { 'aria-label': `${t('Edit')} ${config.name}` })),
        ],
    });
}

/** Nothing if the change deletes nothing, and does not weaken durability. */
function describeLoss(loss) {
    const { ms, count, isPartial, bytes, excessCount, excessBytes, compacts, dropsTombstones, isSooner, dropsRemote, weakens } = loss;
    const losses = [
        ms !== null && t('Messages are deleted once they are older than {0}.', duration(ms)),
        isPartial ? t('Some partitions are not available, so it is unknown how many messages this deletes.')
            : count > 0 && t('Messages that are already older: up to {0}.', number(count)),
        bytes !== null && t('Partitions that are larger than {0} lose their oldest messages.', size(bytes)),
        !isPartial && excessCount > 0 && t('Messages that are already beyond this size: up to {0}.',
            number(excessCount) + (excessBytes === null ? '' : ` (${size(excessBytes)})`)),
        compacts && t('Compaction deletes all but the newest message of each key, and those without a key.'),
        dropsTombstones && t('Tombstones are deleted earlier, so a slow consumer can miss that a key was deleted.'),
        isSooner && t('Messages that are past the retention, or that compaction may remove, are deleted sooner.'),
        dropsRemote && t('All messages in the remote store are deleted.'),
        weakens && t('This weakens durability: a smaller failure can then lose acknowledged messages.'),
    ].filter(Boolean);
    return losses.length > 0 && `${losses.join(' ')} ${t('Save again to confirm.')}`;
}

function describe({ name, value, isSensitive }) {
    if (isSensitive) return '••••••';
    const format = name.endsWith('.ms') ? duration : name.endsWith('.bytes') ? size : null;
    const amount = Number(value);
    return [h('code', value || unknown), format && amount >= 1000 && Number.isSafeInteger(amount) && h('small', format(amount))];
}
