import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.xerial.snappy.SnappyError;

/** What Kafka's reader finds in some bytes: the batches that it reads completely, and the exception that stops it. */
final class BatchReading {
    static List<ObjectNode> record(Map<String, byte[]> batches) {
        List<ObjectNode> lines = new ArrayList<>();
        batches.forEach((name, bytes) -> lines.add(Json.object().put("case", name).put("hex", Bytes.hex(bytes)).set("read", read(bytes))));
        return lines;
    }

    static ObjectNode headerOf(RecordBatch batch) {
        ObjectNode header = Json.object()
            .put("magic", batch.magic())
            .put("baseOffset", batch.baseOffset())
            .put("lastOffset", batch.lastOffset())
            .put("sizeInBytes", batch.sizeInBytes())
            .put("crc", batch.checksum())
            .put("compression", batch.compressionType().name)
            .put("timestampType", batch.timestampType().name)
            .put("maxTimestamp", batch.maxTimestamp());
        if (!(batch instanceof DefaultRecordBatch current)) return header;

        OptionalLong horizon = current.deleteHorizonMs();
        return header
            .put("count", current.countOrNull())
            .put("partitionLeaderEpoch", current.partitionLeaderEpoch())
            .put("baseTimestamp", current.baseTimestamp())
            .put("producerId", current.producerId())
            .put("producerEpoch", current.producerEpoch())
            .put("baseSequence", current.baseSequence())
            .put("lastSequence", current.lastSequence())
            .put("transactional", current.isTransactional())
            .put("control", current.isControlBatch())
            .put("deleteHorizonMs", horizon.isPresent() ? Long.valueOf(horizon.getAsLong()) : null);
    }

    private static ObjectNode read(byte[] bytes) {
        ObjectNode result = Json.object();
        ArrayNode batches = result.putArray("batches");
        MemoryRecords records = MemoryRecords.readableRecords(ByteBuffer.wrap(bytes));
        try {
            for (RecordBatch batch : records.batches()) batches.add(read(batch));
            // The reader leaves out an incomplete last batch without an error.
            if (records.validBytes() != bytes.length) result.put("validBytes", records.validBytes());
        } catch (RuntimeException | OutOfMemoryError | SnappyError failure) {
            // Kafka allocates what some damaged lengths ask for.
            result.put("exception", failure.getClass().getName());
        }
        return result;
    }

    private static ObjectNode read(RecordBatch batch) {
        ObjectNode result = headerOf(batch);
        batch.ensureValid();
        List<ObjectNode> records = new ArrayList<>();
        try (var iterator = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
            while (iterator.hasNext()) {
                Record record = iterator.next();
                record.ensureValid();
                records.add(read(record));
                if (batch.isControlBatch()) result.put("controlType", ControlRecordType.parse(record.key()).name());
            }
        }
        result.putArray("records").addAll(records);
        return result;
    }

    private static ObjectNode read(Record record) {
        ObjectNode result = Json.object()
            .put("offset", record.offset())
            .put("timestamp", record.timestamp())
            .put("sequence", record.sequence())
            .put("key", Bytes.of(record.key()))
            .put("value", Bytes.of(record.value()));
        ArrayNode headers = result.putArray("headers");
        for (Header header : record.headers()) headers.addObject().put("key", header.key()).put("value", header.value());
        return result;
    }
}
