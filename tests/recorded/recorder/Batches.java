import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.xerial.snappy.SnappyOutputStream;

/** Builds record batches with Kafka's classes, and changes their bytes. */
final class Batches {
    /** November 2023, which is older than the topic "recent-only" accepts. */
    static final long TIMESTAMP = 1_700_000_000_000L;

    // The positions of the fields in a batch of magic 2.
    static final int BASE_OFFSET = 0;
    static final int LENGTH = 8;
    static final int LEADER_EPOCH = 12;
    static final int MAGIC = 16;
    static final int CRC = 17;
    static final int ATTRIBUTES = 21;
    static final int LAST_OFFSET_DELTA = 23;
    static final int MAX_TIMESTAMP = 35;
    static final int PRODUCER_ID = 43;
    static final int PRODUCER_EPOCH = 51;
    static final int BASE_SEQUENCE = 53;
    static final int COUNT = 57;
    static final int PAYLOAD = 61;

    static SimpleRecord record(long timestamp, String key, String value, Header... headers) {
        return new SimpleRecord(timestamp, Bytes.utf8(key), Bytes.utf8(value), headers);
    }

    static byte[] of(Compression codec, SimpleRecord... records) {
        return Bytes.of(MemoryRecords.withRecords(codec, records).buffer());
    }

    /** A batch as a broker may have stored it. */
    static byte[] stored(
            byte magic, Compression codec, TimestampType timestampType, long baseOffset, int leaderEpoch, SimpleRecord... records) {
        long appendTime = timestampType == TimestampType.LOG_APPEND_TIME ? TIMESTAMP + 99 : RecordBatch.NO_TIMESTAMP;
        MemoryRecordsBuilder builder =
            MemoryRecords.builder(ByteBuffer.allocate(1_024), magic, codec, timestampType, baseOffset, appendTime, leaderEpoch);
        for (SimpleRecord record : records) builder.append(record);
        return Bytes.of(builder.build().buffer());
    }

    /** The three records from which most unusual and damaged batches are made. */
    static byte[] sample(Compression codec) {
        return of(
            codec,
            record(TIMESTAMP, "key-one", "value-one", new RecordHeader("h", Bytes.utf8("x"))),
            record(TIMESTAMP + 5, "key-two", "value-two"),
            record(TIMESTAMP + 9, null, "value-three"));
    }

    static byte[] samplePayload(Compression codec) {
        byte[] batch = sample(codec);
        return Arrays.copyOfRange(batch, PAYLOAD, batch.length);
    }

    /** The header of the sample before another payload, with the right length and checksum. */
    static byte[] withPayload(int codecId, byte[] payload) {
        byte[] batch = Bytes.concat(Arrays.copyOf(sample(Compression.NONE), PAYLOAD), payload);
        return resealed(batch, bytes -> bytes.putInt(LENGTH, batch.length - LEADER_EPOCH).putShort(ATTRIBUTES, (short) codecId));
    }

    /** An edited copy whose checksum is right, so that a reader must find the fault itself. */
    static byte[] resealed(byte[] batch, Consumer<ByteBuffer> edit) {
        byte[] edited = Bytes.edited(batch, edit);
        ByteBuffer.wrap(edited).putInt(CRC, (int) Crc32C.compute(edited, ATTRIBUTES, edited.length - ATTRIBUTES));
        return edited;
    }

    /** Snappy in the framing of Java's clients, with small blocks. */
    static byte[] xerial(byte[] payload) throws IOException {
        var compressed = new ByteArrayOutputStream();
        try (var stream = new SnappyOutputStream(compressed, 1_024)) {
            stream.write(payload);
        }
        return compressed.toByteArray();
    }
}
