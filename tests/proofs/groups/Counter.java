import java.time.Duration;
import java.util.*;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;

/** Counts the words of "lines", and joins each line with its record in "authors". */
final class Counter {
    /** A process that is there to be killed: it has tasks, and records of a share group that it never acknowledges. */
    public static void main(String[] arguments) throws Exception {
        KafkaStreams streams = start(arguments[0], arguments[1]);
        Proof.until("a process has tasks", () -> activeTasks(streams) > 0);
        var member = Workers.member(arguments[0], "explicit");
        Proof.until("and records", () -> !member.poll(Duration.ofSeconds(1)).isEmpty());
        System.out.println("ready");
    }

    static KafkaStreams start(String bootstrap, String directory) {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> lines = builder.stream("lines");
        lines.flatMapValues(line -> List.of(line.split(" "))).groupBy((key, word) -> word).count()
            .toStream().mapValues(count -> count.toString()).to("counts");
        lines.join(builder.stream("authors"), (line, author) -> line + " by " + author,
            JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofHours(1))).to("joined");
        KafkaStreams streams = new KafkaStreams(builder.build(), new StreamsConfig(Map.of(
            "application.id", "counter", "bootstrap.servers", bootstrap, "state.dir", directory,
            "group.protocol", "streams", "processing.guarantee", "exactly_once_v2", "commit.interval.ms", 1000,
            "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class)));
        streams.start();
        return streams;
    }

    static int activeTasks(KafkaStreams streams) {
        Proof.require(streams.state() != KafkaStreams.State.ERROR, "Kafka Streams gave up");
        return streams.metadataForLocalThreads().stream().mapToInt(thread -> thread.activeTasks().size()).sum();
    }
}
