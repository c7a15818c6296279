import java.time.Duration;
import java.util.*;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;

/** Apache Kafka's own clients for tests/proofs/mirrors. */
public class MirrorClients {
    public static void main(String[] arguments) throws Exception {
        if (arguments[0].equals("streams")) {
            copyExactlyOnce(arguments[1], arguments[2], arguments.length > 3 ? arguments[3] : "job");
            return;
        }
        for (String isolation : List.of("read_uncommitted", "read_committed")) {
            for (String topic : arguments[2].split(",")) digest(arguments[1], topic, isolation);
        }
    }

    /** Prints the start, the end and a checksum of the offsets, timestamps, keys, values and headers of each partition. */
    static void digest(String servers, String topic, String isolation) {
        Map<String, Object> properties = Map.of("bootstrap.servers", servers, "isolation.level", isolation, "fetch.max.wait.ms", 10);
        try (var consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            for (int index = 0; index < consumer.partitionsFor(topic).size(); index++) {
                var partition = new TopicPartition(topic, index);
                consumer.assign(List.of(partition));
                consumer.seekToBeginning(List.of(partition));
                long start = consumer.position(partition), end = consumer.endOffsets(List.of(partition)).get(partition), count = 0;
                var sum = new CRC32C();
                while (consumer.position(partition) < end) {
                    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
                        sum.update((record.offset() + " " + record.timestamp() + " " + record.timestampType()).getBytes());
                        add(sum, record.key());
                        add(sum, record.value());
                        for (var header : record.headers()) {
                            add(sum, header.key().getBytes());
                            add(sum, header.value());
                        }
                        count++;
                    }
                }
                System.out.printf("%s %s %d..%d %d records %x%n", isolation, partition, start, end, count, sum.getValue());
            }
        }
    }

    static void add(CRC32C sum, byte[] bytes) {
        sum.update(String.valueOf(bytes == null ? -1 : bytes.length).getBytes());
        if (bytes != null) sum.update(bytes);
    }

    /** Copies the topic NAME-in to NAME-out, through a repartition topic that it purges every second, until it is ended. */
    static void copyExactlyOnce(String servers, String state, String name) {
        var properties = new Properties();
        properties.putAll(Map.of("bootstrap.servers", servers, "application.id", name, "processing.guarantee", "exactly_once_v2",
            "state.dir", state, "default.key.serde", Serdes.ByteArraySerde.class, "default.value.serde", Serdes.ByteArraySerde.class));
        properties.putAll(Map.of("repartition.purge.interval.ms", 1000, "session.timeout.ms", 10000));
        var builder = new StreamsBuilder();
        builder.stream(name + "-in").repartition().to(name + "-out");
        new KafkaStreams(builder.build(), properties).start();
    }
}
