// The properties that are set for all brokers at once: #/defaults.
import { mayChange } from './api.js';
import { configList } from './configs.js';
import { heading, link } from './dom.js';
import { t } from './texts.js';

export default async function defaultsPage(view) {
    return [heading(t('Cluster defaults'), link(t('Overview'))), await configList(view, 'DefaultBroker', '', mayChange('AlterConfigs'))];
}
