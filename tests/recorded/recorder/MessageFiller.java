import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Fills one of Kafka's messages by its schema, so that a new message or field needs no code here. */
final class MessageFiller {
    enum Mode {
        DEFAULTS,
        RANDOM,
        /** The lowest numbers, and mostly null or empty values. */
        MIN,
        /** The highest numbers, and strings around the length that needs a second byte. */
        MAX,
        /** One array whose length needs a second byte, and in some messages a string whose length needs a third. */
        LONG,
        /** Random values, and tagged fields that no version knows. */
        UNKNOWN_TAGS
    }

    /** All strings are encoded alike, so a sample of messages is enough, and keeps the files small. */
    private static final Set<String> WITH_LONG_STRING = Set.of(
        "AddRaftVoterResponseData", "AlterClientQuotasResponseData", "BeginQuorumEpochRequestData", "BeginQuorumEpochResponseData",
        "CreateDelegationTokenRequestData", "DeleteAclsRequestData", "DescribeAclsResponseData", "DescribeConfigsRequestData",
        "DescribeDelegationTokenRequestData", "DescribeUserScramCredentialsRequestData", "FetchRequestData", "LeaveGroupRequestData",
        "ListGroupsResponseData", "ProduceResponseData", "SaslHandshakeRequestData", "ShareGroupHeartbeatRequestData",
        "UnregisterControllerResponseData", "UpdateFeaturesResponseData", "WriteShareGroupStateResponseData");

    private static final List<String> WORDS = List.of(
        "orders", "payments.v2", "müller", "日本語", "наблюдатель", "😀-emoji", "a_b-c.d", "e\u0301",
        "\"quoted\"\\", "tab\tnl\n", "group-α", "x");

    private static final List<Compression> CODECS = List.of(
        Compression.NONE, Compression.NONE, Compression.gzip().build(), Compression.lz4().build(), Compression.zstd().build(),
        Compression.snappy().build());

    /** The bytes of each field of records, in the order of the fields. */
    final List<byte[]> records = new ArrayList<>();

    final List<ObjectNode> unknownTags = new ArrayList<>();

    private final Random random;
    private final Mode mode;
    private int longArrayIndex = -1;
    private int longStringIndex = -1;
    private int arrayCount;
    private int stringCount;

    MessageFiller(Random random, Mode mode) {
        this.random = random;
        this.mode = mode;
    }

    /** Returns null in the mode LONG if the message has nothing to make long. */
    Message make(Class<?> type, Schema schema) throws ReflectiveOperationException {
        if (mode == Mode.DEFAULTS) return (Message) type.getConstructor().newInstance();
        if (mode == Mode.LONG && !chooseLongValues(type, schema)) return null;
        return struct(type, schema, "", 0);
    }

    private boolean chooseLongValues(Class<?> type, Schema schema) {
        List<Type> leaves = Schemas.leafTypes(schema);
        int arrays = (int) leaves.stream().filter(Type::isArray).count();
        // An array may hold strings too.
        int arraysAndStrings = (int) leaves.stream().filter(leaf -> leaf.isArray() || Schemas.nameOf(leaf).equals("STRING")).count();
        if (arrays > 0) longArrayIndex = random.nextInt(arrays);
        if (WITH_LONG_STRING.contains(type.getSimpleName())) longStringIndex = random.nextInt(arraysAndStrings);
        return longArrayIndex >= 0 || longStringIndex >= 0;
    }

    private Message struct(Class<?> type, Schema schema, String path, int depth) throws ReflectiveOperationException {
        var struct = (Message) type.getConstructor().newInstance();
        for (Field field : Schemas.untaggedFields(schema)) fill(struct, field, path, depth);
        for (Field field : Schemas.taggedFields(schema).values()) {
            boolean isLeftOut = mode == Mode.RANDOM && oneIn(4);
            if (!isLeftOut) fill(struct, field, path, depth);
        }
        if (mode == Mode.UNKNOWN_TAGS && Schemas.isFlexible(schema) && (depth == 0 || oneIn(3))) addUnknownTags(struct, path);
        return struct;
    }

    private void addUnknownTags(Message struct, String path) throws ReflectiveOperationException {
        int tag = Schemas.highestTag(struct.getClass()) + 1 + (oneIn(3) ? 200 + random.nextInt(100_000) : random.nextInt(20));
        for (int count = 1 + random.nextInt(2); count > 0; count--) {
            byte[] data = Bytes.random(random, random.nextInt(12));
            struct.unknownTaggedFields().add(new RawTaggedField(tag, data));
            unknownTags.add(Json.object().put("path", path).put("tag", tag).put("hex", Bytes.hex(data)));
            tag += 1 + random.nextInt(5);
        }
    }

    private void fill(Message struct, Field field, String path, int depth) throws ReflectiveOperationException {
        java.lang.reflect.Field member = memberOf(struct.getClass(), field);
        String memberPath = path.isEmpty() ? member.getName() : path + "." + member.getName();
        member.setAccessible(true);
        member.set(struct, value(field.type, member.getGenericType(), memberPath, depth));
    }

    /** The schema calls a field topic_id, and the class topicId. */
    private static java.lang.reflect.Field memberOf(Class<?> type, Field field) throws NoSuchFieldException {
        for (java.lang.reflect.Field member : type.getDeclaredFields()) {
            if (!Modifier.isStatic(member.getModifiers()) && member.getName().equalsIgnoreCase(field.name.replace("_", ""))) return member;
        }
        throw new NoSuchFieldException(type.getName() + "." + field.name);
    }

    private Object value(Type type, java.lang.reflect.Type javaType, String path, int depth) throws ReflectiveOperationException {
        if (type.isNullable() && choosesNull()) return null;
        if (type.isArray()) return array(type.arrayElementType().orElseThrow(), javaType, path, depth);
        if (type instanceof Schema schema) return struct((Class<?>) javaType, schema, path, depth + 1);
        return switch (Schemas.nameOf(type)) {
            case "BOOLEAN" -> choose(false, true, random::nextBoolean);
            case "INT8" -> choose(Byte.MIN_VALUE, Byte.MAX_VALUE, () -> (byte) (oneIn(4) ? random.nextInt() : random.nextInt(8)));
            case "INT16" -> choose(Short.MIN_VALUE, Short.MAX_VALUE, () -> (short) (oneIn(3) ? random.nextInt() : random.nextInt(120)));
            case "UINT16" -> choose(0, 65_535, () -> random.nextInt(65_536));
            case "INT32" -> choose(Integer.MIN_VALUE, Integer.MAX_VALUE, () -> oneIn(3) ? random.nextInt() : random.nextInt(1_000));
            case "UINT32" -> choose(0L, 0xffff_ffffL, () -> Integer.toUnsignedLong(random.nextInt()));
            case "INT64" -> choose(Long.MIN_VALUE, Long.MAX_VALUE, () -> oneIn(3) ? random.nextLong() : (long) random.nextInt(1_000_000));
            case "FLOAT64" -> choose(-Double.MAX_VALUE, Double.MIN_VALUE, () -> random.nextGaussian() * 1_000);
            case "UUID" -> choose(Uuid.ZERO_UUID, new Uuid(-1, -1), () -> new Uuid(random.nextLong(), random.nextLong()));
            case "STRING" -> string();
            case "BYTES" -> bytes(javaType);
            case "RECORDS" -> batch();
            default -> throw new IllegalStateException("The recorder does not know the type " + type + " of " + path);
        };
    }

    private boolean choosesNull() {
        return switch (mode) {
            case MIN -> !oneIn(3);
            case MAX, LONG -> false;
            default -> oneIn(5);
        };
    }

    /** An array is a List, or a generated collection class if its elements have keys. */
    @SuppressWarnings("unchecked")
    private Object array(Type elementType, java.lang.reflect.Type javaType, String path, int depth) throws ReflectiveOperationException {
        Collection<Object> elements = new ArrayList<>();
        java.lang.reflect.Type genericType = javaType;
        if (javaType instanceof Class<?> collection) {
            elements = (Collection<Object>) collection.getConstructor().newInstance();
            genericType = collection.getGenericSuperclass();
        }

        java.lang.reflect.Type javaElementType = ((ParameterizedType) genericType).getActualTypeArguments()[0];
        int length = arrayLength(elementType, depth);
        for (int index = 0; index < length; index++) {
            elements.add(value(elementType, javaElementType, path + "[" + index + "]", depth + 1));
        }
        return elements;
    }

    private int arrayLength(Type elementType, int depth) {
        return switch (mode) {
            case MIN -> random.nextInt(2);
            case MAX -> 1;
            case LONG -> !(elementType instanceof Schema) && arrayCount++ == longArrayIndex ? 130 + random.nextInt(20) : 1;
            // An empty array at the top would leave all fields below it untested.
            default -> depth == 0 ? 1 + random.nextInt(3) : random.nextInt(depth == 1 ? 4 : 3);
        };
    }

    private String string() {
        int index = stringCount++;
        if (mode == Mode.MIN) return "";
        if (mode == Mode.MAX && index < 2) return letters(127 + random.nextInt(3));
        if (index == longStringIndex) return letters(16_384 + random.nextInt(40));
        return WORDS.get(random.nextInt(WORDS.size())) + (random.nextBoolean() ? "-" + random.nextInt(100) : "");
    }

    private static String letters(int length) {
        return "abcdefghijklmnopqrstuvwxyz".repeat(length / 26 + 1).substring(0, length);
    }

    private Object bytes(java.lang.reflect.Type javaType) {
        byte[] bytes = Bytes.random(random, choose(0, 150, () -> random.nextInt(20)));
        return javaType == ByteBuffer.class ? ByteBuffer.wrap(bytes) : bytes;
    }

    private MemoryRecords batch() {
        MemoryRecords batch = mode == Mode.MIN ? MemoryRecords.EMPTY : randomBatch();
        records.add(Bytes.of(batch.buffer()));
        return batch;
    }

    private MemoryRecords randomBatch() {
        Compression codec = CODECS.get(random.nextInt(CODECS.size()));
        MemoryRecordsBuilder builder = MemoryRecords.builder(
            ByteBuffer.allocate(1_024), RecordBatch.MAGIC_VALUE_V2, codec, TimestampType.CREATE_TIME, random.nextInt(100),
            /* logAppendTime */ 0, /* producerId */ 7, (short) 1, /* baseSequence */ 3, /* isTransactional */ false, /* leaderEpoch */ 5);
        for (int count = 1 + random.nextInt(2); count > 0; count--) {
            byte[] value = Bytes.random(random, random.nextInt(12));
            Header[] headers = random.nextBoolean()
                ? new Header[0]
                : new Header[] {new RecordHeader("h", random.nextBoolean() ? null : new byte[] {1})};
            builder.append(Batches.TIMESTAMP + random.nextInt(1_000), random.nextBoolean() ? null : Bytes.utf8("k"), value, headers);
        }
        return builder.build();
    }

    private <T> T choose(T min, T max, Supplier<T> other) {
        return switch (mode) {
            case MIN -> min;
            case MAX -> max;
            default -> other.get();
        };
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }
}
