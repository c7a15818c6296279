import com.github.luben.zstd.Zstd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.KRaftVersionRecord;
import org.apache.kafka.common.message.LeaderChangeMessage;
import org.apache.kafka.common.message.SnapshotFooterRecord;
import org.apache.kafka.common.message.SnapshotHeaderRecord;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.xerial.snappy.Snappy;

/** Batches that every reader must understand, by name. A new case goes last, because the cases share one random sequence. */
final class ValidBatches {
    private static final long TIME = Batches.TIMESTAMP;
    private static final long DAY_MS = 86_400_000;
    private static final byte V1 = RecordBatch.MAGIC_VALUE_V1;
    private static final byte V2 = RecordBatch.MAGIC_VALUE_V2;
    private static final Compression NONE = Compression.NONE;

    private final Map<String, byte[]> batches = new LinkedHashMap<>();
    private final Random random;

    private ValidBatches(Random random) {
        this.random = random;
    }

    static Map<String, byte[]> make(Random random) throws IOException {
        var valid = new ValidBatches(random);
        valid.addCodecs();
        valid.addTimestamps();
        valid.addProducers();
        valid.addControlBatches();
        valid.addCompacted();
        valid.addOtherClients();
        return valid.batches;
    }

    private void addCodecs() {
        Map<String, Compression> codecs = new LinkedHashMap<>();
        codecs.put("none", NONE);
        for (int level : List.of(1, 6, 9)) codecs.put("gzip-" + level, Compression.gzip().level(level).build());
        codecs.put("snappy", Compression.snappy().build());
        for (int level : List.of(1, 9, 17)) codecs.put("lz4-" + level, Compression.lz4().level(level).build());
        for (int level : List.of(-5, 3, 19)) codecs.put("zstd-" + level, Compression.zstd().level(level).build());
        codecs.forEach((name, codec) -> {
            batches.put("v2-" + name + "-1", Batches.of(codec, records(1)));
            batches.put("v2-" + name + "-many", Batches.of(codec, records(8 + random.nextInt(8))));
        });

        for (String name : List.of("none", "gzip-6", "snappy", "lz4-9", "zstd-3")) {
            Compression codec = codecs.get(name);
            batches.put("v2-" + name + "-large", large(codec));
            // The old formats do not have zstd.
            if (codec.type() == CompressionType.ZSTD) continue;
            batches.put("v0-" + name, legacy(RecordBatch.MAGIC_VALUE_V0, codec, TimestampType.NO_TIMESTAMP_TYPE));
            batches.put("v1-" + name, legacy(V1, codec, TimestampType.CREATE_TIME));
        }
    }

    private void addTimestamps() {
        batches.put("v1-log-append-time", Batches.stored(
            V1, Compression.gzip().build(), TimestampType.LOG_APPEND_TIME, 3, RecordBatch.NO_PARTITION_LEADER_EPOCH,
            Batches.record(TIME, "a", "b"), Batches.record(TIME + 1, "c", "d")));
        batches.put("v2-log-append-time", Batches.stored(V2, NONE, TimestampType.LOG_APPEND_TIME, 3, 4, records(3)));
        batches.put("v2-base-offset-epoch", Batches.stored(V2, NONE, TimestampType.CREATE_TIME, 1L << 40, 77, records(2)));
        batches.put("v2-timestamps-back-and-forth", Batches.of(
            NONE, Batches.record(TIME, "a", "1"), Batches.record(TIME - 30 * DAY_MS, "b", "2"), Batches.record(TIME + 3, "c", "3"),
            Batches.record(0, "d", "4")));
        batches.put("v2-timestamp-minus-one", Batches.of(NONE, Batches.record(-1, "a", "1")));
        batches.put("v2-timestamp-max", Batches.of(NONE, Batches.record(Long.MAX_VALUE, "a", "1")));
        batches.put("v2-timestamp-far-future", Batches.of(NONE, Batches.record(4_102_444_800_000L, "a", "1")));
    }

    private void addProducers() {
        add("v2-idempotent", MemoryRecords.withIdempotentRecords(NONE, 4_000 + random.nextInt(9), (short) 0, 0, records(3)));
        add("v2-idempotent-sequence-5", MemoryRecords.withIdempotentRecords(NONE, 4_020, (short) 2, 5, records(3)));
        add("v2-sequence-wraps", MemoryRecords.withIdempotentRecords(NONE, 4_021, (short) 2, Integer.MAX_VALUE - 1, records(5)));
        add("v2-transactional", MemoryRecords.withTransactionalRecords(Compression.lz4().build(), 4_030, (short) 0, 0, records(3)));
        add("v2-commit-marker", marker(ControlRecordType.COMMIT));
        add("v2-abort-marker", marker(ControlRecordType.ABORT));
    }

    private void addControlBatches() {
        int epoch = 5;
        var first = new LeaderChangeMessage.Voter().setVoterId(1);
        var second = new LeaderChangeMessage.Voter().setVoterId(2);
        var change = new LeaderChangeMessage().setLeaderId(1).setVoters(List.of(first, second)).setGrantingVoters(List.of(first));
        add("v2-leader-change", MemoryRecords.withLeaderChangeMessage(0, TIME, epoch, buffer(), change));

        var header = new SnapshotHeaderRecord().setLastContainedLogTimestamp(TIME);
        add("v2-snapshot-header", MemoryRecords.withSnapshotHeaderRecord(0, TIME, epoch, buffer(), header));
        add("v2-snapshot-footer", MemoryRecords.withSnapshotFooterRecord(9, TIME, epoch, buffer(), new SnapshotFooterRecord()));

        var version = new KRaftVersionRecord().setKRaftVersion((short) 1);
        add("v2-kraft-version", MemoryRecords.withKRaftVersionRecord(1, TIME, epoch, buffer(), version));

        var voter = new VotersRecord.Voter().setVoterId(1).setVoterDirectoryId(new Uuid(1, 2));
        voter.endpoints().add(new VotersRecord.Endpoint().setName("CONTROLLER").setHost("localhost").setPort(9_093));
        add("v2-voters", MemoryRecords.withVotersRecord(2, TIME, epoch, buffer(), new VotersRecord().setVoters(List.of(voter))));
    }

    private void addCompacted() {
        ByteBuffer empty = ByteBuffer.allocate(Batches.PAYLOAD);
        DefaultRecordBatch.writeEmptyHeader(
            empty, V2, /* producerId */ 4_050, (short) 1, /* baseSequence */ 12, /* baseOffset */ 100, /* lastOffset */ 119,
            /* leaderEpoch */ 3, TimestampType.CREATE_TIME, TIME, /* isTransactional */ false, /* isControl */ false);
        batches.put("v2-empty-batch-after-compaction", empty.array());

        var builder = new MemoryRecordsBuilder(
            new ByteBufferOutputStream(1_024), V2, NONE, TimestampType.CREATE_TIME, /* baseOffset */ 50, RecordBatch.NO_TIMESTAMP,
            RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE, /* isTransactional */ false,
            /* isControl */ false, /* leaderEpoch */ 6, /* writeLimit */ 1_024, /* deleteHorizonMs */ TIME + DAY_MS);
        builder.appendWithOffset(50, Batches.record(TIME, "gone", null));
        builder.appendWithOffset(57, Batches.record(TIME + 9, "kept", "v"));
        builder.overrideLastOffset(60);
        add("v2-delete-horizon-with-gaps", builder.build());
    }

    /** What Java's producer never sends, but other clients may. */
    private void addOtherClients() throws IOException {
        batches.put("v2-two-batches", Bytes.concat(Batches.of(NONE, records(2)), Batches.of(NONE, records(2))));

        byte[] payload = Batches.samplePayload(NONE);
        byte[] head = Arrays.copyOf(payload, 20);
        byte[] tail = Arrays.copyOfRange(payload, 20, payload.length);
        addPayload("v2-snappy-raw-block", CompressionType.SNAPPY, Snappy.compress(payload));
        addPayload("v2-snappy-xerial-1k-blocks", CompressionType.SNAPPY, Batches.xerial(payload));
        addPayload("v2-gzip-two-members", CompressionType.GZIP, Bytes.concat(Bytes.gzip(head), Bytes.gzip(tail)));
        addPayload("v2-zstd-two-frames", CompressionType.ZSTD, Bytes.concat(Zstd.compress(head), Zstd.compress(tail)));
        addPayload("v2-zstd-with-content-size", CompressionType.ZSTD, Zstd.compress(payload));
    }

    private SimpleRecord[] records(int count) {
        var records = new SimpleRecord[count];
        for (int index = 0; index < count; index++) {
            var headers = new Header[random.nextInt(3)];
            Arrays.setAll(headers, unused ->
                new RecordHeader("h" + random.nextInt(3), random.nextInt(4) == 0 ? null : Bytes.utf8("value-" + random.nextInt(100))));
            long timestamp = TIME + random.nextInt(5_000);
            String key = random.nextInt(4) == 0 ? null : "key-" + random.nextInt(10);
            String value = random.nextInt(6) == 0 ? null : "value-" + index + "-" + "x".repeat(random.nextInt(60));
            records[index] = Batches.record(timestamp, key, value, headers);
        }
        return records;
    }

    /** A compressed one spans several blocks of its codec. */
    private byte[] large(Compression codec) {
        int repeatsMax = codec == NONE ? 3 : 300;
        var records = new SimpleRecord[40];
        Arrays.setAll(records, index ->
            Batches.record(TIME + index, "k" + index, "line " + index + " " + "abcdefghij".repeat(1 + random.nextInt(repeatsMax))));
        return Batches.of(codec, records);
    }

    private byte[] legacy(byte magic, Compression codec, TimestampType timestampType) {
        var records = new SimpleRecord[1 + random.nextInt(4)];
        for (int index = 0; index < records.length; index++) {
            String key = random.nextInt(3) == 0 ? null : "k" + index;
            String value = random.nextInt(5) == 0 ? null : "legacy-" + random.nextInt(1_000);
            records[index] = Batches.record(magic == V1 ? TIME + index * 7 : RecordBatch.NO_TIMESTAMP, key, value);
        }
        return Batches.stored(magic, codec, timestampType, random.nextInt(50), RecordBatch.NO_PARTITION_LEADER_EPOCH, records);
    }

    private MemoryRecords marker(ControlRecordType type) {
        long offset = random.nextInt(1_000);
        int leaderEpoch = random.nextInt(9);
        return MemoryRecords.withEndTransactionMarker(offset, TIME, leaderEpoch, 4_040, (short) 3, new EndTransactionMarker(type, 11));
    }

    private void add(String name, MemoryRecords records) {
        batches.put(name, Bytes.of(records.buffer()));
    }

    private void addPayload(String name, CompressionType codec, byte[] payload) {
        batches.put(name, Batches.withPayload(codec.id, payload));
    }

    private static ByteBuffer buffer() {
        return ByteBuffer.allocate(512);
    }
}
