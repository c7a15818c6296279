import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;

/** A running Kafka's responses to DescribeConfigs. DescribedConfigsTests sets the same dynamic properties. */
final class DescribedConfigs {
    static ObjectNode record(Broker broker) throws Exception {
        var node = new ConfigResource(Type.BROKER, "1");
        var allNodes = new ConfigResource(Type.BROKER, "");
        var group = new ConfigResource(Type.GROUP, "described-group");
        var metrics = new ConfigResource(Type.CLIENT_METRICS, "described-metrics");
        // The broker applies changes in order, so it knows the topic once it shows the properties.
        broker.createTopic("described", 1, Map.of("retention.ms", "86400000"));
        set(broker, allNodes, "log.cleaner.threads", "2");
        set(broker, node, "num.io.threads", "9");
        set(broker, group, "consumer.session.timeout.ms", "46000");
        set(broker, metrics, "interval.ms", "1000");

        ObjectNode result = Json.object();
        ObjectNode answers = result.putObject("answers");
        add(answers.putArray("broker"), describe(broker, node));
        add(answers.putArray("broker-default"), describe(broker, allNodes));
        add(answers.putArray("topic"), describe(broker, new ConfigResource(Type.TOPIC, "described")));
        add(answers.putArray("group"), describe(broker, group));
        add(answers.putArray("group-unset"), describe(broker, new ConfigResource(Type.GROUP, "other-group")));
        add(answers.putArray("client-metrics"), describe(broker, metrics));
        add(answers.putArray("client-metrics-unset"), describe(broker, new ConfigResource(Type.CLIENT_METRICS, "other")));
        return result;
    }

    private static void set(Broker broker, ConfigResource resource, String name, String value) throws Exception {
        var change = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(resource.type().id())
            .setResourceName(resource.name());
        change.configs().add(new IncrementalAlterConfigsRequestData.AlterableConfig()
            .setName(name)
            .setConfigOperation(AlterConfigOp.OpType.SET.id())
            .setValue(value));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(change);
        IncrementalAlterConfigsResponseData response = broker.call(request, 1);
        response.responses().forEach(result -> Broker.check(result.errorCode(), result.errorMessage()));

        Broker.waitUntil("the broker shows " + name, () ->
            describe(broker, resource).stream().anyMatch(config -> config.name().equals(name) && value.equals(config.value())));
    }

    private static List<DescribeConfigsResourceResult> describe(Broker broker, ConfigResource resource) throws IOException {
        var wanted = new DescribeConfigsRequestData.DescribeConfigsResource()
            .setResourceType(resource.type().id())
            .setResourceName(resource.name())
            .setConfigurationKeys(null);
        var request = new DescribeConfigsRequestData().setIncludeSynonyms(true).setResources(List.of(wanted));
        DescribeConfigsResponseData response = broker.call(request, 4);
        var result = response.results().get(0);
        Broker.check(result.errorCode(), result.errorMessage());
        return result.configs().stream().sorted(Comparator.comparing(DescribeConfigsResourceResult::name)).toList();
    }

    private static void add(ArrayNode results, List<DescribeConfigsResourceResult> configs) {
        ArrayNode entries = results.addObject().putArray("configs");
        for (DescribeConfigsResourceResult config : configs) {
            ArrayNode synonyms = entries.addObject()
                .put("name", config.name())
                .put("value", masked(config.value()))
                .put("readOnly", config.readOnly())
                .put("source", config.configSource())
                .put("sensitive", config.isSensitive())
                .put("type", config.configType())
                .putArray("synonyms");
            for (var synonym : config.synonyms()) {
                synonyms.addObject().put("name", synonym.name()).put("value", masked(synonym.value())).put("source", synonym.source());
            }
        }
    }

    /** The log directory differs from run to run. */
    private static String masked(String value) {
        return value != null && value.startsWith("/") ? "<path>" : value;
    }
}
