import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/** The layout of every message, from the specs in Kafka's jars, and the error codes. ReferenceTests compares our specs with them. */
final class ProtocolSpecs {
    /** Only the facts of the format are kept, and none of Kafka's descriptions. */
    private static final List<String> KEYS = List.of(
        "commonStructs", "default", "fields", "flexibleVersions", "ignorable", "name", "nullableVersions", "tag", "taggedVersions",
        "type", "validVersions", "versions");

    static ObjectNode record() throws IOException {
        List<JsonNode> messages = readSpecs();
        messages.sort(Comparator.comparing((JsonNode spec) -> spec.get("type").asText()).thenComparing(spec -> spec.get("name").asText()));

        ObjectNode result = Json.object();
        result.putArray("messages").addAll(messages);
        ArrayNode errors = result.putArray("errors");
        for (Errors error : Errors.values()) {
            errors.addObject()
                .put("code", error.code())
                .put("name", error.name())
                .put("retriable", error.exception() instanceof RetriableException);
        }
        return result;
    }

    private static List<JsonNode> readSpecs() throws IOException {
        ObjectMapper mapper = new ObjectMapper().enable(JsonParser.Feature.ALLOW_COMMENTS);
        List<JsonNode> specs = new ArrayList<>();
        for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!new File(path).getName().matches("kafka-(?!streams).*\\.jar")) continue;
            try (var jar = new ZipFile(path)) {
                for (ZipEntry entry : Collections.list(jar.entries())) {
                    if (entry.getName().matches("common/(message|metadata)/\\w+\\.json")) {
                        specs.add(factsOf(mapper.readTree(jar.getInputStream(entry))));
                    }
                }
            }
        }
        return specs;
    }

    private static JsonNode factsOf(JsonNode spec) {
        ObjectNode facts = Json.object();
        for (String key : KEYS) {
            JsonNode value = spec.path(key);
            if (value.isArray()) {
                ArrayNode items = facts.putArray(key);
                value.forEach(item -> items.add(factsOf(item)));
            } else if (!value.isMissingNode()) {
                facts.set(key, value);
            }
        }
        return facts;
    }
}
