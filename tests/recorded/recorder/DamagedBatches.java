import com.github.luben.zstd.Zstd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import net.jpountz.xxhash.XXHashFactory;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Batches with one fault or oddity each, by name. Kafka accepts some of them. */
final class DamagedBatches {
    private static final long TIME = Batches.TIMESTAMP;

    private final Map<String, byte[]> batches = new LinkedHashMap<>();
    private final byte[] sample = Batches.sample(Compression.NONE);
    private final byte[] payload = Batches.samplePayload(Compression.NONE);

    /** A record whose fields may contradict its bytes. As it is constructed, it is valid. */
    private static final class RawRecord {
        Integer length;
        int attributes;
        int offsetDelta;
        int keyLength = 2;
        String key = "kk";
        int valueLength = 3;
        String value = "vvv";
        int headerCount;
        String headersHex = "";

        static byte[] with(Consumer<RawRecord> edit) {
            var record = new RawRecord();
            edit.accept(record);
            return record.toBytes();
        }

        byte[] toBytes() {
            byte[] body = Bytes.concat(
                new byte[] {(byte) attributes}, /* timestampDelta */ varint(0), varint(offsetDelta), varint(keyLength), Bytes.utf8(key),
                varint(valueLength), Bytes.utf8(value), varint(headerCount), Bytes.fromHex(headersHex));
            return Bytes.concat(varint(length == null ? body.length : length), body);
        }

        private static byte[] varint(int value) {
            ByteBuffer buffer = ByteBuffer.allocate(5);
            ByteUtils.writeVarint(value, buffer);
            return Bytes.of(buffer.flip());
        }
    }

    static Map<String, byte[]> make(Random random, Map<String, byte[]> valid) throws IOException {
        var damaged = new DamagedBatches();
        damaged.addFraming(valid.get("v2-two-batches"));
        damaged.addAttributes();
        damaged.addHeaderFields();
        damaged.addRecords();
        damaged.addCodecs(random);
        damaged.addLz4();
        damaged.addRefusedByRules(valid.get("v1-none"));
        return damaged.batches;
    }

    private void addFraming(byte[] twoBatches) {
        int firstSize = MemoryRecords.readableRecords(ByteBuffer.wrap(twoBatches)).firstBatchSize();
        byte[] good = Arrays.copyOf(twoBatches, firstSize);
        batches.put("crc-flipped", Bytes.flipped(sample, Batches.CRC + 3, 1));
        batches.put("payload-flipped", Bytes.flipped(sample, Batches.PAYLOAD + 9, 0x40));
        batches.put("truncated-last-5", Bytes.withoutLast(sample, 5));
        batches.put("truncated-header", Arrays.copyOf(sample, 30));
        batches.put("truncated-11-bytes", Arrays.copyOf(sample, 11));
        batches.put("good-then-truncated", Bytes.concat(good, Bytes.withoutLast(sample, 5)));
        batches.put("good-then-bad-crc", Bytes.concat(good, Bytes.edited(sample, batch -> batch.putInt(Batches.CRC, 1))));
        batches.put("empty", new byte[0]);
        addEdited("length-zero", batch -> batch.putInt(Batches.LENGTH, 0));
        addEdited("length-negative", batch -> batch.putInt(Batches.LENGTH, -1));
        addEdited("length-min-int", batch -> batch.putInt(Batches.LENGTH, Integer.MIN_VALUE));
        addEdited("length-13", batch -> batch.putInt(Batches.LENGTH, 13));
        addEdited("length-below-header", batch -> batch.putInt(Batches.LENGTH, 48));
        addEdited("length-max-int", batch -> batch.putInt(Batches.LENGTH, Integer.MAX_VALUE));
        addEdited("magic-3", batch -> batch.put(Batches.MAGIC, (byte) 3));
        addEdited("magic-minus-1", batch -> batch.put(Batches.MAGIC, (byte) -1));
        addEdited("magic-1-over-v2-bytes", batch -> batch.put(Batches.MAGIC, (byte) 1));
    }

    private void addAttributes() {
        for (int codecId = 5; codecId <= 7; codecId++) addAttributes("codec-" + codecId, codecId);
        addAttributes("attribute-bit-7", 0x80);
        addAttributes("attribute-bit-15", 0x8000);
        addAttributes("attribute-log-append-time", 0x08);
        addAttributes("attribute-delete-horizon", 0x40);
        addAttributes("attribute-control", 0x20);
        addAttributes("attribute-transactional-no-pid", 0x10);
    }

    /** The sample has three records, and so a last offset delta of 2. */
    private void addHeaderFields() {
        addCounts("count-plus-one", 4, 2);
        addCounts("count-minus-one", 2, 2);
        addCounts("count-minus-one-delta-agrees", 2, 1);
        addCounts("count-plus-one-delta-agrees", 4, 3);
        addCounts("count-zero", 0, 2);
        addCounts("count-zero-delta-minus-one", 0, -1);
        addCounts("count-negative", -1, 2);
        addCounts("count-negative-5", -5, 2);
        addCounts("count-max-int", Integer.MAX_VALUE, 2);
        addCounts("last-delta-too-high", 3, 10);
        addCounts("last-delta-negative", 3, -1);
        addEdited("max-timestamp-too-high", batch -> batch.putLong(Batches.MAX_TIMESTAMP, TIME + 100_000));
        addEdited("max-timestamp-too-low", batch -> batch.putLong(Batches.MAX_TIMESTAMP, TIME - 100_000));
        addEdited("max-timestamp-minus-one", batch -> batch.putLong(Batches.MAX_TIMESTAMP, -1));
        addEdited("base-offset-5", batch -> batch.putLong(Batches.BASE_OFFSET, 5));
        addEdited("base-offset-negative", batch -> batch.putLong(Batches.BASE_OFFSET, -7));
        addEdited("leader-epoch-9", batch -> batch.putInt(Batches.LEADER_EPOCH, 9));
        addEdited("pid-without-sequence", batch -> batch.putLong(Batches.PRODUCER_ID, 4_060).putShort(Batches.PRODUCER_EPOCH, (short) 0));
        addEdited("pid-without-epoch", batch -> batch.putLong(Batches.PRODUCER_ID, 4_061).putInt(Batches.BASE_SEQUENCE, 0));
        addEdited("pid-minus-2", batch -> batch.putLong(Batches.PRODUCER_ID, -2).putInt(Batches.BASE_SEQUENCE, 0));
        addEdited("sequence-without-pid", batch -> batch.putInt(Batches.BASE_SEQUENCE, 0));
    }

    private void addRecords() {
        byte[] valid = new RawRecord().toBytes();
        addRecords("record-raw-ok", valid);
        addRecord("record-attributes-set", record -> record.attributes = 0x7f);
        addRecord("record-length-negative", record -> record.length = -1);
        addRecord("record-length-zero", record -> record.length = 0);
        addRecord("record-length-too-short", record -> record.length = valid.length - 2);
        addRecord("record-length-too-long", record -> record.length = valid.length + 40);
        addRecord("record-length-max-int", record -> record.length = Integer.MAX_VALUE);
        addRecords("record-length-varint-6-bytes", Bytes.concat(Bytes.fromHex("ffffffffff7f"), valid));
        addRecord("record-key-length-minus-2", record -> {
            record.keyLength = -2;
            record.key = "";
        });
        addRecord("record-value-length-minus-5", record -> {
            record.valueLength = -5;
            record.value = "";
        });
        addRecord("record-key-length-too-long", record -> record.keyLength = 50);
        addRecord("record-value-length-too-long", record -> record.valueLength = 1_000);
        addRecord("record-value-length-max-int", record -> record.valueLength = Integer.MAX_VALUE);

        // A header is the length of its key, the key, the length of its value and the value. As a varint, 01 is -1 and 02 is 1.
        addHeaders("record-headers-negative", -1, "");
        addHeaders("record-headers-too-many", 3, "026101");
        addHeaders("record-headers-max-int", Integer.MAX_VALUE, "026101");
        addHeaders("record-header-key-null", 1, "010278");
        addHeaders("record-header-key-bad-utf8", 1, "04fffe01");

        addRecord("record-offset-delta-7", record -> record.offsetDelta = 7);
        addRecord("record-offset-delta-negative", record -> record.offsetDelta = -3);
        addRecords("record-offset-delta-repeated", valid, valid);
        addRecords("record-offset-delta-gap", valid, RawRecord.with(record -> record.offsetDelta = 4));
    }

    private void addCodecs(Random random) throws IOException {
        byte[] extra = {1, 2, 3};
        byte[] gzip = Bytes.gzip(payload);
        addPayload("trailing-bytes", CompressionType.NONE, Bytes.concat(payload, extra));
        addPayload("trailing-bytes-gzip", CompressionType.GZIP, Bytes.gzip(Bytes.concat(payload, extra)));
        addPayload("trailing-bytes-after-gzip", CompressionType.GZIP, Bytes.concat(gzip, extra));

        // Snappy reads the first bytes as a length, which must be small.
        byte[] garbage = Bytes.random(random, 40);
        garbage[0] = 0x55;
        for (CompressionType codec : List.of(CompressionType.GZIP, CompressionType.SNAPPY, CompressionType.LZ4, CompressionType.ZSTD)) {
            addPayload(codec.name + "-garbage", codec, garbage);
            addPayload(codec.name + "-empty-payload", codec, new byte[0]);
            addPayload(codec.name + "-codec-over-plain", codec, payload);
        }

        addPayload("gzip-truncated", CompressionType.GZIP, Bytes.withoutLast(gzip, 12));
        addPayload("gzip-bad-trailer", CompressionType.GZIP, Bytes.flipped(gzip, gzip.length - 6, 1));
        addPayload("zstd-truncated", CompressionType.ZSTD, Bytes.withoutLast(Zstd.compress(payload), 6));

        byte[] xerial = Batches.xerial(payload);
        CompressionType snappy = CompressionType.SNAPPY;
        addPayload("snappy-xerial-truncated", snappy, Bytes.withoutLast(xerial, 6));
        addPayload("snappy-xerial-version-9", snappy, Bytes.edited(xerial, frame -> frame.putInt(8, 9)));
        addPayload("snappy-xerial-block-length-negative", snappy, Bytes.edited(xerial, frame -> frame.putInt(16, -4)));
        addPayload("snappy-xerial-block-length-huge", snappy, Bytes.edited(xerial, frame -> frame.putInt(16, Integer.MAX_VALUE)));
    }

    /** A frame has four bytes of magic, one each of flags, block size and their checksum, and then the length of its first block. */
    private void addLz4() {
        byte[] frame = Batches.samplePayload(Compression.lz4().build());
        CompressionType lz4 = CompressionType.LZ4;
        addPayload("lz4-bad-header-checksum", lz4, Bytes.flipped(frame, 6, 1));
        addPayload("lz4-bad-magic", lz4, Bytes.edited(frame, bytes -> bytes.put(0, (byte) 9)));
        addPayload("lz4-bad-block-size", lz4, Bytes.edited(frame, bytes -> bytes.putShort(8, (short) 0x7f7f)));
        addPayload("lz4-truncated", lz4, Bytes.withoutLast(frame, 9));
        addPayload("lz4-no-end-mark", lz4, Bytes.withoutLast(frame, 4));
        addPayload("lz4-linked-blocks", lz4, withDescriptor(frame, 0x40, 0x40));
        addPayload("lz4-version-2", lz4, withDescriptor(frame, 0xa0, 0x40));
        addPayload("lz4-reserved-flag", lz4, withDescriptor(frame, 0x62, 0x40));
        addPayload("lz4-content-size-flag", lz4, withDescriptor(frame, 0x68, 0x40));
        addPayload("lz4-block-max-size-id-3", lz4, withDescriptor(frame, 0x60, 0x30));
    }

    /** These are well-formed, but a request or one of the topics refuses them. */
    private void addRefusedByRules(byte[] legacy) {
        batches.put("v1-message-through-v2-only-request", legacy);
        batches.put("key-null-for-compaction", Batches.of(Compression.NONE, Batches.record(TIME, null, "no key")));
        batches.put("too-large-for-1000-bytes", Batches.of(Compression.NONE, Batches.record(TIME, "a", "z".repeat(1_500))));
        batches.put("one-plain", Batches.of(Compression.NONE, Batches.record(TIME, "a", "1")));
    }

    private static byte[] withDescriptor(byte[] lz4Frame, int flags, int blockSize) {
        byte[] descriptor = {(byte) flags, (byte) blockSize};
        int hash = XXHashFactory.safeInstance().hash32().hash(descriptor, 0, descriptor.length, 0);
        return Bytes.edited(lz4Frame, bytes -> bytes.put(4, descriptor).put(6, (byte) (hash >> 8)));
    }

    private void addEdited(String name, Consumer<ByteBuffer> edit) {
        batches.put(name, Batches.resealed(sample, edit));
    }

    private void addAttributes(String name, int attributes) {
        addEdited(name, batch -> batch.putShort(Batches.ATTRIBUTES, (short) attributes));
    }

    private void addCounts(String name, int count, int lastOffsetDelta) {
        addEdited(name, batch -> batch.putInt(Batches.COUNT, count).putInt(Batches.LAST_OFFSET_DELTA, lastOffsetDelta));
    }

    private void addPayload(String name, CompressionType codec, byte[] bytes) {
        batches.put(name, Batches.withPayload(codec.id, bytes));
    }

    private void addHeaders(String name, int count, String hex) {
        addRecord(name, record -> {
            record.headerCount = count;
            record.headersHex = hex;
        });
    }

    private void addRecord(String name, Consumer<RawRecord> edit) {
        addRecords(name, RawRecord.with(edit));
    }

    private void addRecords(String name, byte[]... records) {
        batches.put(name, Batches.resealed(Batches.withPayload(CompressionType.NONE.id, Bytes.concat(records)), batch -> batch
            .putInt(Batches.COUNT, records.length)
            .putInt(Batches.LAST_OFFSET_DELTA, records.length - 1)
            .putLong(Batches.MAX_TIMESTAMP, TIME)));
    }
}
