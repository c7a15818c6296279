import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.Schema;

/** Makes the vectors of one message. A vector is an instance in one version, as Kafka's JSON and as Kafka's bytes. */
final class MessageVectors {
    /** Wraps a message as it is stored in a record, for example with its type and version. */
    interface Framing {
        byte[] frame(ApiMessage message, short version);
    }

    private static final String SIZE_SUFFIX = "SizeInBytes";

    /** Each vector begins with the fields of the head. The framing may be null. */
    static List<ObjectNode> ofAllVersions(ObjectNode head, ApiMessage type, Framing framing) throws ReflectiveOperationException {
        List<ObjectNode> vectors = new ArrayList<>();
        for (short version = type.lowestSupportedVersion(); version <= type.highestSupportedVersion(); version++) {
            vectors.addAll(ofVersion(head, type, version, framing));
        }
        return vectors;
    }

    static List<ObjectNode> ofVersion(ObjectNode head, ApiMessage type, short version, Framing framing)
            throws ReflectiveOperationException {
        Schema schema = Schemas.of(type.getClass())[version];
        List<ObjectNode> vectors = new ArrayList<>();
        for (var testCase : casesOf(schema, version == type.highestSupportedVersion()).entrySet()) {
            // Each vector has a seed of its own, so that a new message or version changes no other vector.
            String id = type.getClass().getSimpleName() + "/" + version + "/" + testCase.getKey();
            var filler = new MessageFiller(new Random(Recorder.SEED * 1_000_003 + id.hashCode()), testCase.getValue());
            var message = (ApiMessage) filler.make(type.getClass(), schema);
            if (message == null) continue;

            ObjectNode vector = head.deepCopy()
                .put("version", version)
                .put("flexible", Schemas.isFlexible(schema))
                .put("case", testCase.getKey());
            vector.set("json", jsonOf(message, version, filler.records));
            if (!filler.unknownTags.isEmpty()) vector.putArray("unknownTags").addAll(filler.unknownTags);
            if (framing != null) vector.put("frame", Bytes.hex(framing.frame(message, version)));
            vectors.add(vector.put("hex", Bytes.hex(bytesOf(message, version))));
        }
        return vectors;
    }

    static byte[] bytesOf(Message message, short version) {
        return Bytes.of(MessageUtil.toByteBufferAccessor(message, version).buffer());
    }

    private static Map<String, MessageFiller.Mode> casesOf(Schema schema, boolean isLatest) {
        Map<String, MessageFiller.Mode> cases = new LinkedHashMap<>();
        cases.put("defaults", MessageFiller.Mode.DEFAULTS);
        if (!Schemas.leafTypes(schema).isEmpty()) {
            cases.put("filled-1", MessageFiller.Mode.RANDOM);
            cases.put("filled-2", MessageFiller.Mode.RANDOM);
            if (isLatest) cases.put("filled-3", MessageFiller.Mode.RANDOM);
            cases.put("min", MessageFiller.Mode.MIN);
            cases.put("max", MessageFiller.Mode.MAX);
            if (isLatest) cases.put("long", MessageFiller.Mode.LONG);
        }
        if (Schemas.isFlexible(schema)) cases.put("unknown-tags", MessageFiller.Mode.UNKNOWN_TAGS);
        return cases;
    }

    private static JsonNode jsonOf(Message message, short version, List<byte[]> records) throws ReflectiveOperationException {
        var json = (JsonNode) Class.forName(message.getClass().getName() + "JsonConverter")
            .getMethod("write", message.getClass(), short.class, boolean.class)
            .invoke(null, message, version, /* serializeRecords */ false);
        putRecords(json, records.iterator());
        return json;
    }

    /** For a field of records, Kafka's converter writes only NAMESizeInBytes. This puts NAME with the bytes in its place. */
    private static void putRecords(JsonNode json, Iterator<byte[]> records) {
        if (!(json instanceof ObjectNode struct)) {
            json.forEach(element -> putRecords(element, records));
            return;
        }

        ObjectNode fields = Json.object().setAll(struct);
        struct.removeAll();
        for (Map.Entry<String, JsonNode> field : fields.properties()) {
            String name = field.getKey();
            if (name.endsWith(SIZE_SUFFIX) && records.hasNext()) {
                struct.put(name.substring(0, name.length() - SIZE_SUFFIX.length()), records.next());
            } else {
                putRecords(field.getValue(), records);
                struct.set(name, field.getValue());
            }
        }
    }
}
