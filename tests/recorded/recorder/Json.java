import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Short names for the calls of Jackson, which Kafka brings along. */
final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** Converts lists and maps of plain values. */
    static JsonNode of(Object value) {
        return MAPPER.valueToTree(value);
    }
}
