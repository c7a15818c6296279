import java.lang.ProcessBuilder.Redirect;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;

/** Nodes that are broker and controller, each a process of some Kafka folder. */
final class Nodes {
    static final String OURS = System.getenv("BROKER_HOME"), KAFKA = System.getenv("KAFKA_HOME");

    final String bootstrap;
    private final Path work;
    private final Map<Integer, Process> running = new HashMap<>();

    Nodes(Path work, int port, int count) throws Exception {
        this.work = work;
        bootstrap = IntStream.range(0, count).mapToObj(id -> "127.0.0.1:" + (port + id)).collect(Collectors.joining(","));
        String voters = IntStream.range(0, count).mapToObj(id -> id + "@127.0.0.1:" + (port + 10 + id)).collect(Collectors.joining(","));
        for (int id = 0; id < count; id++) {
            Files.writeString(Path.of(properties(id)), """
                process.roles=broker,controller
                node.id=%1$d
                log.dirs=%2$s/data-%1$d
                listeners=PLAINTEXT://127.0.0.1:%3$d,CONTROLLER://127.0.0.1:%4$d
                http.listener=
                controller.listener.names=CONTROLLER
                controller.quorum.voters=%5$s
                default.replication.factor=%6$d
                offsets.topic.replication.factor=%6$d
                transaction.state.log.replication.factor=%6$d
                share.coordinator.state.topic.replication.factor=%6$d
                min.insync.replicas=%7$d
                transaction.state.log.min.isr=%7$d
                share.coordinator.state.topic.min.isr=%7$d
                offsets.topic.num.partitions=1
                transaction.state.log.num.partitions=1
                share.coordinator.state.topic.num.partitions=1
                share.coordinator.snapshot.update.records.per.snapshot=20
                share.coordinator.cold.partition.snapshot.interval.ms=3000
                share.coordinator.state.topic.prune.interval.ms=3000
                errors.deadletterqueue.auto.create.topics.enable=true
                group.share.delivery.count.limit=10
                group.streams.num.standby.replicas=1
                group.streams.min.heartbeat.interval.ms=1000
                group.streams.heartbeat.interval.ms=1000
                group.streams.min.session.timeout.ms=10000
                group.streams.session.timeout.ms=10000
                """.formatted(id, work, port + id, port + 10 + id, voters, count, Math.min(count, 2)));
            run(id, OURS + "/bin/kafka-storage.sh", "format", "-t", "Z3JvdXBzLW9mLWEtcHJvbw", "-c", properties(id)).waitFor();
            start(id, OURS);
        }
    }

    void start(int id, String home) throws Exception {
        running.put(id, run(id, home + "/bin/kafka-server-start.sh", properties(id)));
    }

    void kill(int id) throws Exception {
        running.get(id).destroyForcibly().waitFor();
    }

    void stop(int id) throws Exception {
        running.get(id).destroy();
        running.get(id).waitFor();
    }

    /** Runs one of Kafka's tools, which has to print something that matches. */
    void tool(String line, String expected) throws Exception {
        Process tool = new ProcessBuilder((KAFKA + "/bin/" + line + " --bootstrap-server " + bootstrap).split(" "))
            .redirectErrorStream(true).start();
        String printed = new String(tool.getInputStream().readAllBytes());
        Proof.require(tool.waitFor() == 0 && printed.matches("(?s).*" + expected + ".*"), line + " printed " + printed);
        Proof.say(line);
    }

    private String properties(int id) {
        return work + "/" + id + ".properties";
    }

    private Process run(int id, String... command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(Map.of("KAFKA_RELEASE", "4.4", "KAFKA_HEAP_OPTS", "-Xmx400m"));
        return builder.redirectOutput(Redirect.appendTo(work.resolve(id + ".log").toFile())).start();
    }
}
