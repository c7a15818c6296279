import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metadata.MetadataRecordType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.generated.QuorumStateData;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.log.remote.metadata.storage.generated.ProducerSnapshot;

/** Which messages go into which file of vectors. Kafka lists its APIs and records, and only the other formats are named here. */
final class WireFiles {
    static void record(GoldenFolder protocol, GoldenFolder storage) throws IOException, ReflectiveOperationException {
        for (ApiMessageType api : Apis.existing()) {
            protocol.writeLines(String.format(Locale.ROOT, "wire/rpc/%02d-%s.jsonl.gz", api.apiKey(), api.name), rpc(api));
        }

        protocol.writeLines("wire/metadata-records.jsonl.gz", metadataRecords());
        protocol.writeLines("wire/coordinator/group.jsonl.gz", coordinatorRecords("group", new GroupCoordinatorRecordSerde()));
        protocol.writeLines("wire/coordinator/share.jsonl.gz", coordinatorRecords("share", new ShareCoordinatorRecordSerde()));
        protocol.writeLines(
            "wire/coordinator/transaction.jsonl.gz", coordinatorRecords("transaction", new TransactionCoordinatorRecordSerde()));

        protocol.writeLines("wire/headers.jsonl.gz", formats("header", null, new RequestHeaderData(), new ResponseHeaderData()));
        protocol.writeLines("wire/consumer-protocol.jsonl.gz", formats(
            "consumer-protocol", WireFiles::withVersion, new ConsumerProtocolSubscription(), new ConsumerProtocolAssignment()));
        protocol.writeLines("wire/control-records.jsonl.gz", formats(
            "control-record", null, new LeaderChangeMessage(), new SnapshotHeaderRecord(), new SnapshotFooterRecord(),
            new KRaftVersionRecord(), new VotersRecord(), new EndTxnMarker(), new ControlRecordTypeSchema()));
        protocol.writeLines("wire/on-disk.jsonl.gz", formats(
            "on-disk", null, new AbortedTxn(), new QuorumStateData(), new DefaultPrincipalData(), new ProducerSnapshot()));
        storage.writeLines("on-disk.jsonl", formats("on-disk", null, new AbortedTxn(), new ProducerSnapshot()));
    }

    private static List<ObjectNode> rpc(ApiMessageType api) throws ReflectiveOperationException {
        List<ObjectNode> vectors = new ArrayList<>();
        for (String kind : List.of("Request", "Response")) {
            ApiMessage type = kind.equals("Request") ? api.newRequest() : api.newResponse();
            for (short version = api.lowestSupportedVersion(); version <= api.highestSupportedVersion(true); version++) {
                ObjectNode head = Json.object()
                    .put("api", api.apiKey())
                    .put("name", api.name + kind)
                    .put("kind", kind.toLowerCase(Locale.ROOT));
                if (version > api.highestSupportedVersion(false)) head.put("unstable", true);
                vectors.addAll(MessageVectors.ofVersion(head, type, version, null));
            }
        }
        return vectors;
    }

    private static List<ObjectNode> metadataRecords() throws ReflectiveOperationException {
        List<ObjectNode> vectors = new ArrayList<>();
        for (MetadataRecordType recordType : MetadataRecordType.values()) {
            ApiMessage type = recordType.newMetadataRecord();
            vectors.addAll(MessageVectors.ofAllVersions(recordHead(type, "metadata-record"), type, WireFiles::asMetadataRecord));
        }
        return vectors;
    }

    /** Each coordinator has an enum of its records. They have the same name and methods, but no common interface. */
    private static List<ObjectNode> coordinatorRecords(String coordinator, CoordinatorRecordSerde serde)
            throws ReflectiveOperationException {
        Class<?> recordTypes = Class.forName("org.apache.kafka.coordinator." + coordinator + ".generated.CoordinatorRecordType");
        List<ObjectNode> vectors = new ArrayList<>();
        for (Object recordType : recordTypes.getEnumConstants()) {
            var key = (ApiMessage) recordTypes.getMethod("newRecordKey").invoke(recordType);
            var value = (ApiMessage) recordTypes.getMethod("newRecordValue").invoke(recordType);
            vectors.addAll(MessageVectors.ofAllVersions(
                recordHead(key, "key"), key, (message, version) -> serde.serializeKey(CoordinatorRecord.tombstone(message))));
            vectors.addAll(MessageVectors.ofAllVersions(
                recordHead(value, "value"), value,
                (message, version) -> serde.serializeValue(CoordinatorRecord.record(key, new ApiMessageAndVersion(message, version)))));
        }
        return vectors;
    }

    private static List<ObjectNode> formats(String kind, MessageVectors.Framing framing, ApiMessage... types)
            throws ReflectiveOperationException {
        List<ObjectNode> vectors = new ArrayList<>();
        for (ApiMessage type : types) {
            ObjectNode head = Json.object().put("name", type.getClass().getSimpleName()).put("kind", kind);
            vectors.addAll(MessageVectors.ofAllVersions(head, type, framing));
        }
        return vectors;
    }

    private static ObjectNode recordHead(ApiMessage type, String kind) {
        return Json.object().put("recordType", type.apiKey()).put("name", type.getClass().getSimpleName()).put("kind", kind);
    }

    private static byte[] withVersion(ApiMessage message, short version) {
        return Bytes.of(MessageUtil.toVersionPrefixedByteBuffer(version, message));
    }

    private static byte[] asMetadataRecord(ApiMessage message, short version) {
        var record = new ApiMessageAndVersion(message, version);
        var cache = new ObjectSerializationCache();
        ByteBuffer buffer = ByteBuffer.allocate(MetadataRecordSerde.INSTANCE.recordSize(record, cache));
        MetadataRecordSerde.INSTANCE.write(record, cache, new ByteBufferAccessor(buffer));
        return buffer.array();
    }
}
