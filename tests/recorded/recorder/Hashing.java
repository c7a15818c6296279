import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.share.SharePartitionKey;

/** Where Kafka places keys and coordinators, and which ids and topic names it accepts. */
final class Hashing {
    private static final List<String> WORDS = List.of("orders", "müller", "日本", "a", "payments.v2", "_x", "-", "😀", "group", "T");

    private final Random random = new Random(Recorder.SEED * 7_919 + 3);

    static ObjectNode record() {
        var hashing = new Hashing();
        ObjectNode result = Json.object();
        hashing.addKeys(result.putArray("murmur2"));
        hashing.addCoordinators(result.putArray("coordinatorPartition"));
        hashing.addShareCoordinators(result.putArray("sharePartitionKey"));
        hashing.addUuids(result.putArray("uuid"));
        addUuidTexts(result.putArray("uuidFromText"));
        hashing.addTopicNames(result.putArray("topicName"));
        addCollisions(result.putArray("topicCollision"));
        return result;
    }

    private void addKeys(ArrayNode cases) {
        for (int index = 0; index < 60; index++) {
            // The hash takes four bytes at a time, so the first keys have every short length.
            byte[] key = index < 12 ? Bytes.random(random, index) : Bytes.utf8(text(5));
            int partitions = 1 + random.nextInt(100);
            cases.addObject()
                .put("hex", Bytes.hex(key))
                .put("murmur2", Utils.murmur2(key))
                .put("partitions", partitions)
                .put("partition", BuiltInPartitioner.partitionForKey(key, partitions));
        }
    }

    private void addCoordinators(ArrayNode cases) {
        // The hash code of "polygenelubricants" is the lowest integer, which has no absolute value.
        List<String> ids = new ArrayList<>(
            List.of("", "a", "polygenelubricants", "console-consumer-12345", "group", "my-group", "日本語-グループ", "\0"));
        for (int count = 0; count < 40; count++) ids.add(text(4));
        for (String id : ids) {
            int hash = Utils.abs(id.hashCode());
            cases.addObject().put("id", id).put("javaHashCode", id.hashCode()).put("of50", hash % 50).put("of7", hash % 7);
        }
    }

    private void addShareCoordinators(ArrayNode cases) {
        for (int count = 0; count < 12; count++) {
            String key = SharePartitionKey.asCoordinatorKey(text(2), uuid(), random.nextInt(20));
            cases.addObject().put("key", key).put("of50", Utils.abs(key.hashCode()) % 50);
        }
    }

    private void addUuids(ArrayNode cases) {
        List<Uuid> ids = new ArrayList<>(
            List.of(Uuid.ZERO_UUID, Uuid.ONE_UUID, Uuid.METADATA_TOPIC_ID, new Uuid(-1, -1), new Uuid(Long.MIN_VALUE, Long.MAX_VALUE)));
        for (int count = 0; count < 20; count++) ids.add(uuid());
        for (Uuid id : ids) {
            cases.addObject()
                .put("mostSignificant", id.getMostSignificantBits())
                .put("leastSignificant", id.getLeastSignificantBits())
                .put("text", id.toString())
                .put("hex", String.format(Locale.ROOT, "%016x%016x", id.getMostSignificantBits(), id.getLeastSignificantBits()));
        }
    }

    private static void addUuidTexts(ArrayNode cases) {
        List<String> texts = List.of(
            "A".repeat(22), "A".repeat(23), "A".repeat(21), "", "MkU3OEVBNTcwNTJENDM2Qg", "MkU3OEVBNTcwNTJENDM2Qg==",
            "MkU3OEVBNTcwNTJENDM2Qk", "MkU3OEVBNTcwNTJENDM2Q+", "-_".repeat(11), "not an id at all .....");
        for (String text : texts) {
            ObjectNode entry = cases.addObject().put("text", text);
            try {
                entry.put("result", Uuid.fromString(text).toString());
            } catch (IllegalArgumentException refusal) {
                entry.put("error", refusal.getMessage());
            }
        }
    }

    private void addTopicNames(ArrayNode cases) {
        List<String> names = new ArrayList<>(List.of(
            "", ".", "..", "...", "a", "a.b", "a_b", "-", "A".repeat(249), "A".repeat(250), "ünicode", "sp ace", "a/b", "a\\b", "a\nb",
            "a,b", "a:b", "__consumer_offsets", "__transaction_state", "__share_group_state", "__cluster_metadata",
            "__remote_log_metadata", "a*"));
        for (int count = 0; count < 15; count++) names.add(text(2));
        for (String name : names) {
            ObjectNode entry = cases.addObject()
                .put("name", name)
                .put("internal", Topic.isInternal(name))
                .put("hasCollisionChars", Topic.hasCollisionChars(name));
            try {
                Topic.validate(name);
            } catch (InvalidTopicException refusal) {
                entry.put("message", refusal.getMessage());
            }
        }
    }

    private static void addCollisions(ArrayNode cases) {
        String[][] pairs = {{"a.b", "a_b"}, {"a.b", "a.b"}, {"a-b", "a_b"}, {"a..b", "a_.b"}, {"ab", "a_b"}, {"A.b", "a_b"}};
        for (String[] pair : pairs) {
            cases.addObject().put("a", pair[0]).put("b", pair[1]).put("collide", Topic.hasCollision(pair[0], pair[1]));
        }
    }

    private String text(int wordsMax) {
        var text = new StringBuilder();
        for (int count = random.nextInt(wordsMax + 1); count > 0; count--) {
            text.append(WORDS.get(random.nextInt(WORDS.size()))).append(random.nextInt(10));
        }
        return text.toString();
    }

    private Uuid uuid() {
        return new Uuid(random.nextLong(), random.nextLong());
    }
}
