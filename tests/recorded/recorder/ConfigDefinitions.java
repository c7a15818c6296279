import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.ConfigSynonym;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.QuotaConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;

/** The type, default, valid values and synonyms of every property, for ConfigDefinitionsTests. */
final class ConfigDefinitions {
    private static final Map<String, String> UPDATE_MODES = DynamicBrokerConfig.dynamicConfigUpdateModes();

    static ObjectNode record() {
        ObjectNode result = Json.object().put("release", AppInfoParser.getVersion());
        add(result.putArray("broker"), AbstractKafkaConfig.CONFIG_DEF, ConfigDefinitions::addBrokerFacts);
        add(result.putArray("topic"), LogConfig.configDefCopy(), ConfigDefinitions::addTopicFacts);
        add(result.putArray("group"), GroupConfig.CONFIG_DEF, ConfigDefinitions::addGroupFacts);
        add(result.putArray("clientMetrics"), ClientMetricsConfigs.configDef(), (name, entry) -> {});
        add(result.putArray("brokerQuota"), QuotaConfig.brokerQuotaConfigs(), (name, entry) -> {});
        return result;
    }

    private static void add(ArrayNode entries, ConfigDef definitions, BiConsumer<String, ObjectNode> addFactsOfKind) {
        for (ConfigDef.ConfigKey key : new TreeMap<>(definitions.configKeys()).values()) {
            ObjectNode entry = entries.addObject().put("name", key.name).put("type", key.type.name());
            if (key.hasDefault()) entry.put("default", ConfigDef.convertToString(key.defaultValue, key.type));
            // A lambda prints its address, which differs from run to run.
            if (key.validator != null) entry.put("valid", key.validator.toString().replaceAll("\\$\\$Lambda.*", "lambda"));
            entry.put("importance", key.importance.name())
                .put("sensitive", key.type == ConfigDef.Type.PASSWORD)
                .put("internal", key.internalConfig);
            addFactsOfKind.accept(key.name, entry);
        }
    }

    private static void addBrokerFacts(String name, ObjectNode entry) {
        entry.put("updateMode", UPDATE_MODES.getOrDefault(name, "read-only"));
        List<String> synonyms = DynamicBrokerConfig.brokerConfigSynonyms(name, true);
        if (synonyms.size() > 1) entry.set("synonyms", Json.of(synonyms));
    }

    private static void addTopicFacts(String name, ObjectNode entry) {
        ArrayNode synonyms = entry.putArray("serverSynonyms");
        for (ConfigSynonym synonym : ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.getOrDefault(name, List.of())) {
            // A sample value shows the unit, such as that of log.retention.hours.
            synonyms.addObject().put("name", synonym.name()).put("converts2To", synonym.converter().apply("2"));
        }
    }

    private static void addGroupFacts(String name, ObjectNode entry) {
        entry.put("brokerSynonym", GroupConfig.brokerSynonym(name).orElse(null));
    }
}
