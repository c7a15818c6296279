import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** How a running Kafka responds to each batch on six kinds of topic, what it stores, and how it responds to unusual requests. */
final class ProduceResponses {
    private record Topic(String name, Map<String, String> configs) {}

    /** The last version of Produce and Fetch that has the names of topics. */
    private static final int VERSION = 12;

    /** Kafka never responds to a request whose records are null. */
    private static final Duration SILENCE = Duration.ofSeconds(8);

    private static final String PLAIN_TOPIC = "create-time";
    private static final List<Topic> TOPICS = List.of(
        new Topic(PLAIN_TOPIC, Map.of()),
        new Topic("append-time", Map.of("message.timestamp.type", "LogAppendTime")),
        new Topic("compacted", Map.of("cleanup.policy", "compact")),
        new Topic("recompress-gzip", Map.of("compression.type", "gzip")),
        new Topic("small-messages", Map.of("max.message.bytes", "1000")),
        new Topic("recent-only", Map.of("message.timestamp.before.max.ms", "3600000", "message.timestamp.after.max.ms", "60000")));

    private final List<ObjectNode> lines = new ArrayList<>();
    private final Map<String, Uuid> topicIds = new HashMap<>();
    private final Broker broker;
    private final Map<String, byte[]> batches;

    /** A request for one partition. As it is constructed, it is valid. */
    private final class Request {
        final byte[] records;
        String topic = PLAIN_TOPIC;
        Uuid topicId = topicIds.get(PLAIN_TOPIC);
        int partition;
        int acks = -1;
        String transactionalId;

        Request(String batch) {
            records = batch == null ? null : batches.get(batch);
        }

        Request topic(String name) {
            topic = name;
            return this;
        }

        Request topicId(Uuid id) {
            topicId = id;
            return this;
        }

        Request partition(int index) {
            partition = index;
            return this;
        }

        Request acks(int count) {
            acks = count;
            return this;
        }

        Request transactional() {
            transactionalId = "some-transactional-id";
            return partition(1);
        }

        ProduceRequestData toMessage() {
            var data = new ProduceRequestData.PartitionProduceData()
                .setIndex(partition)
                .setRecords(records == null ? null : MemoryRecords.readableRecords(ByteBuffer.wrap(records)));
            var message = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(30_000).setTransactionalId(transactionalId);
            message.topicData().add(
                new ProduceRequestData.TopicProduceData().setName(topic).setTopicId(topicId).setPartitionData(List.of(data)));
            return message;
        }
    }

    private ProduceResponses(Broker broker, Map<String, byte[]> batches) {
        this.broker = broker;
        this.batches = batches;
    }

    static List<ObjectNode> record(Broker broker, Map<String, byte[]> batches) throws Exception {
        var responses = new ProduceResponses(broker, batches);
        for (Topic topic : TOPICS) responses.sendBatches(topic);
        responses.sendRequests();
        return responses.lines;
    }

    /** Each batch gets a partition of its own, so that none affects another. */
    private void sendBatches(Topic topic) throws Exception {
        Map<String, String> configs = new HashMap<>(topic.configs);
        // The batches are years old, and Kafka's first check of retention may come at any moment of the recording.
        configs.put("retention.ms", "-1");
        // Kafka would otherwise reserve 20 MiB of indexes for each partition.
        configs.put("segment.index.bytes", "4096");
        topicIds.put(topic.name, broker.createTopic(topic.name, batches.size(), configs));

        List<String> names = List.copyOf(batches.keySet());
        for (int index = 0; index < names.size(); index++) {
            Request request = new Request(names.get(index)).topic(topic.name).partition(index);
            Broker.waitUntil(topic.name + "-" + index + " has a leader", () -> fetch(request).errorCode() == Errors.NONE.code());

            ObjectNode answer = answerOf(broker.call(request.toMessage(), VERSION), VERSION);
            ObjectNode line = Json.object().put("case", names.get(index)).put("topic", topic.name);
            line.set("topicConfigs", Json.of(new TreeMap<>(topic.configs)));
            line.set("answer", answer);
            if (answer.get("errorCode").asInt() == Errors.NONE.code()) addStored(line, request);
            lines.add(line);
        }
    }

    /** The bytes of a batch that Kafka has changed depend on the clock or the compressor, so only its header is kept. */
    private void addStored(ObjectNode line, Request request) throws IOException {
        var stored = (MemoryRecords) fetch(request).records();
        if (request.topic.equals(PLAIN_TOPIC)) {
            line.putObject("stored").put("hex", Bytes.hex(Bytes.of(stored.buffer())));
        } else if (request.topic.equals("append-time") || request.topic.equals("recompress-gzip")) {
            ObjectNode header = BatchReading.headerOf(stored.batches().iterator().next());
            header.remove(List.of("crc", request.topic.equals("append-time") ? "maxTimestamp" : "sizeInBytes"));
            line.putObject("stored").putObject("read").putArray("batches").add(header);
        }
    }

    private void sendRequests() throws IOException {
        String plain = "one-plain";
        send(11, "transactional-without-a-coordinator", new Request("v2-transactional").transactional());
        send(12, "transactional-without-a-coordinator", new Request("v2-transactional").transactional());
        send(12, "marker-from-a-client-without-a-coordinator", new Request("v2-commit-marker").transactional());
        send(12, "transactional-id-with-plain-batch-without-a-coordinator", new Request(plain).transactional());
        send(3, "plain", new Request(plain));
        for (int version : List.of(3, 6, 7)) send(version, "zstd", new Request("v2-zstd-3-1"));
        for (int version : List.of(3, 9)) send(version, "magic-1", new Request("v1-none"));
        send(13, "plain", new Request(plain));
        send(13, "bad-crc", new Request("crc-flipped"));
        send(13, "unknown-topic-id", new Request(plain).topicId(new Uuid(5, 6)));
        send(13, "zero-topic-id", new Request(plain).topicId(Uuid.ZERO_UUID));
        send(12, "unknown-topic", new Request(plain).topic("no-such-topic"));
        send(12, "unknown-partition", new Request(plain).partition(100_000));
        send(12, "negative-partition", new Request(plain).partition(-1));
        send(12, "null-records", new Request(null));
        send(12, "empty-records", new Request("empty"));
        send(12, "acks-2", new Request(plain).acks(2));
        send(12, "acks-minus-2", new Request(plain).acks(-2));
        send(12, "acks-1", new Request(plain).acks(1));
        send(12, "acks-0-good", new Request(plain).acks(0));
        send(12, "acks-0-bad-crc", new Request("crc-flipped").acks(0));
        send(12, "acks-0-unknown-topic", new Request(plain).acks(0).topic("no-such-topic"));
        send(12, "two-batches", new Request("v2-two-batches"));
        send(12, "internal-topic", new Request(plain).topic("__consumer_offsets"));
        send(12, "invalid-topic-name", new Request(plain).topic("no such topic!"));
        send(12, "empty-topic-name", new Request(plain).topic(""));
        send(12, "metadata-topic", new Request(plain).topic("__cluster_metadata"));
    }

    private void send(int version, String name, Request request) throws IOException {
        ObjectNode line = Json.object()
            .put("case", "produce-v" + version + "-" + name)
            .put("topic", request.topic)
            .put("partition", request.partition)
            .put("produceVersion", version)
            .put("acks", request.acks);
        if (request.transactionalId != null) line.put("transactionalId", request.transactionalId);
        if (request.records != null) line.put("hex", Bytes.hex(request.records));
        lines.add(line.set("answer", outcomeOf(request, version)));
    }

    private ObjectNode outcomeOf(Request request, int version) throws IOException {
        try (Broker connection = broker.connectAgain(SILENCE)) {
            if (request.acks == 0) {
                // There is no response, so another request shows whether Kafka has closed the connection.
                connection.send(request.toMessage(), version);
                connection.call(new ApiVersionsRequestData(), 0);
                return Json.object().put("connection", "stays open");
            }

            ObjectNode answer = answerOf(connection.call(request.toMessage(), version), version);
            // These requests share their partitions, so an offset depends on those before them.
            return answer.get("errorCode").asInt() == Errors.NONE.code() ? answer.put("baseOffset", "<next>") : answer;
        } catch (SocketTimeoutException silence) {
            return Json.object().put("connection", "no answer in " + SILENCE.toSeconds() + " s");
        } catch (EOFException | SocketException closed) {
            return Json.object().put("connection", "closed by the broker");
        }
    }

    private static ObjectNode answerOf(ProduceResponseData response, int version) {
        var partition = response.responses().iterator().next().partitionResponses().get(0);
        ObjectNode answer = Json.object()
            .put("errorCode", partition.errorCode())
            .put("error", Errors.forCode(partition.errorCode()).name())
            .put("baseOffset", partition.baseOffset())
            .put("logAppendTime", partition.logAppendTimeMs() == -1 ? "none" : "set");
        if (version >= 5) answer.put("logStartOffset", partition.logStartOffset());
        if (version >= 8) {
            String message = partition.errorMessage();
            answer.put("errorMessage", message == null ? null : message.replaceAll("[0-9]{13}", "<now>"));
            ArrayNode errors = answer.putArray("recordErrors");
            partition.recordErrors().forEach(error -> errors.addObject().put("batchIndex", error.batchIndex()));
        }
        return answer;
    }

    private FetchResponseData.PartitionData fetch(Request request) throws IOException {
        var partition = new FetchRequestData.FetchPartition().setPartition(request.partition).setPartitionMaxBytes(Integer.MAX_VALUE);
        var topic = new FetchRequestData.FetchTopic().setTopic(request.topic).setPartitions(List.of(partition));
        FetchResponseData response = broker.call(new FetchRequestData().setTopics(List.of(topic)), VERSION);
        return response.responses().get(0).partitions().get(0);
    }
}
