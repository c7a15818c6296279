import { mayChange } from './api.js';
import { configList } from './configs.js';
import { heading, link } from './dom.js';
import { t } from './texts.js';

export default async function brokerPage(view, id) {
    return [heading(t('Broker {0}', id), link(t('Overview'))), await configList(view, 'Broker', id, mayChange('AlterConfigs'))];
}
