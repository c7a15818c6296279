import java.nio.file.Path;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.KafkaStreams;

/** See the script run. */
public final class Proof {
    private final AtomicInteger sent = new AtomicInteger();
    private final Set<String> joined = ConcurrentHashMap.newKeySet(), letters = ConcurrentHashMap.newKeySet();
    private final Map<String, String> counts = new ConcurrentHashMap<>();
    private final Path work;
    private final String bootstrap;
    private final Scanner answers = new Scanner(System.in);
    private final Admin admin;
    private final Workers explicit, implicit;
    private final KafkaStreams counter;
    private final Thread flow;
    private volatile boolean isOver;

    interface Work {
        void run() throws Exception;
    }

    private Proof(Path work, String bootstrap, int nodeCount) throws Exception {
        this.work = work;
        this.bootstrap = bootstrap;
        admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
        until("the nodes serve", () -> admin.describeCluster().nodes().get().size() == nodeCount);
        admin.createTopics(Stream.of("lines", "authors", "counts", "joined").map(name -> new NewTopic(name, 2, (short) nodeCount)).toList())
            .all().get();
        configure("implicit", "share.auto.offset.reset", "earliest");
        configure("explicit", "share.auto.offset.reset", "earliest");
        configure("explicit", "errors.deadletterqueue.topic.name", "dlq.lines");
        configure("explicit", "errors.deadletterqueue.copy.record.enable", "true");
        explicit = new Workers(bootstrap, "explicit");
        implicit = new Workers(bootstrap, "implicit");
        counter = Counter.start(bootstrap, work + "/first");
        flow = background(this::produce);
        background(this::readResults);
        goesOn("the start");
    }

    public static void main(String[] arguments) throws Exception {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        boolean swaps = arguments[0].equals("swap");
        background(() -> {
            Proof proof = new Proof(Path.of(arguments[1]), arguments[2], swaps ? 1 : 3);
            if (swaps) proof.swap();
            else proof.failOver();
            System.exit(0);
        });
    }

    static Thread background(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (Throwable failure) {
                failure.printStackTrace();
                System.exit(1);
            }
        });
        thread.start();
        return thread;
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) throw new AssertionError(otherwise);
    }

    static void say(String what) {
        System.err.println(LocalTime.now().withNano(0) + " ok: " + what);
    }

    static void until(String what, Callable<Boolean> holds) throws Exception {
        for (Instant end = Instant.now().plusSeconds(180); !holds.call(); Thread.sleep(300))
            require(Instant.now().isBefore(end), "waited in vain until " + what);
        say(what);
    }

    private void failOver() throws Exception {
        Process doomed = new ProcessBuilder("java", "-Xmx200m", "-XX:+UseSerialGC", "Counter", bootstrap, work + "/doomed")
            .redirectErrorStream(true).start();
        require(doomed.inputReader().lines().anyMatch("ready"::equals), "the second process got no work");
        doomed.destroyForcibly();
        KafkaStreams second = Counter.start(bootstrap, work + "/second");
        until("two instances have two tasks each", () -> Counter.activeTasks(counter) == 2 && Counter.activeTasks(second) == 2);
        goesOn("a member of each kind was killed");
        for (String topic : List.of("lines", "__share_group_state", "__consumer_offsets")) {
            int leader = firstPartition(topic).leader().id();
            node(leader, "kill");
            goesOn("node " + leader + ", leader of " + topic + ", was killed");
            node(leader, "BROKER_HOME");
            until("it is in sync again", () -> firstPartition(topic).isr().size() == 3);
        }
        second.close();
        goesOn("an instance left");
        finish();
    }

    private void swap() throws Exception {
        for (String home : List.of("KAFKA_HOME", "BROKER_HOME")) {
            node(1, "stop");
            node(1, home);
            goesOn(home + " took over the directory");
        }
        tool("kafka-share-groups.sh --describe --group explicit --members", "lines:[01]");
        tool("kafka-streams-groups.sh --describe --group counter --members", "ACTIVE: 0:\\[0,1]");
        finish();
        tool("kafka-share-groups.sh --describe --group explicit", "lines +0 +\\d+ +0\\s");
        tool("kafka-share-groups.sh --reset-offsets --group implicit --topic lines --to-earliest --execute", "lines +1 +0");
        tool("kafka-console-share-consumer.sh --group implicit --topic lines --max-messages 1 --timeout-ms 60000", "every word");
        tool("kafka-share-groups.sh --delete-offsets --group explicit --topic lines", "lines +Successful");
        tool("kafka-share-groups.sh --delete --group explicit", "was successful");
        tool("kafka-streams-application-reset.sh --application-id counter --input-topics lines", "Offset: 0.*Done");
        tool("kafka-streams-groups.sh --delete --group counter", "was successful");
    }

    /** Asks the script run to kill or stop a node, or to start it from the folder that a variable names. */
    private void node(int id, String action) {
        System.out.println("NODE " + id + " " + action);
        answers.nextLine();
    }

    /** Runs one of Kafka's tools, which has to print something that matches. */
    private void tool(String line, String expected) throws Exception {
        Process tool = new ProcessBuilder(
            (System.getenv("KAFKA_HOME") + "/bin/" + line + " --bootstrap-server " + bootstrap).split(" ")).redirectErrorStream(true).start();
        String printed = new String(tool.getInputStream().readAllBytes());
        require(tool.waitFor() == 0 && printed.matches("(?s).*" + expected + ".*"), line + " printed " + printed);
        say(line);
    }

    private void goesOn(String event) throws Exception {
        int wanted = sent.get() + 100;
        until("share groups go on after " + event, () -> explicit.processed.size() >= wanted && implicit.processed.size() >= wanted);
        until("Kafka Streams, too", () -> Counter.activeTasks(counter) > 0 && joined.size() >= wanted);
    }

    private void finish() throws Exception {
        isOver = true;
        flow.join();
        int all = sent.get();
        Set<String> bad = IntStream.range(0, all).filter(Workers::isBad).mapToObj(String::valueOf).collect(Collectors.toSet());
        Map<String, String> words = Map.of("every", "" + all, "word0", "" + all / 2, "word1", "" + all / 2);
        until("both share groups have all " + all + " records", () -> explicit.processed.size() == all && implicit.processed.size() == all);
        until("the " + bad.size() + " rejected ones are the dead letters", () -> letters.equals(bad));
        until("counts and join are exact", () -> counts.equals(words) && joined.size() == all);
        require(explicit.redelivered.size() >= all / 7, "released records did not come again");
        explicit.close();
        implicit.close();
        counter.close();
    }

    private void produce() throws Exception {
        Map<String, Object> properties =
            Map.of("bootstrap.servers", bootstrap, "delivery.timeout.ms", 300_000, "max.block.ms", 300_000);
        Callback sure = (written, failure) -> {
            if (failure != null) background(() -> { throw failure; });
        };
        try (var producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
            for (; !isOver; Thread.sleep(300)) {
                for (int i = 0; i < 20; i++) {
                    String key = "" + sent.getAndIncrement();
                    producer.send(new ProducerRecord<>("lines", key, "every word" + i % 2), sure);
                    producer.send(new ProducerRecord<>("authors", key, "somebody"), sure);
                }
            }
        }
    }

    private void readResults() {
        var reader = new KafkaConsumer<>(
            Map.of("bootstrap.servers", bootstrap, "isolation.level", "read_committed", "auto.offset.reset", "earliest",
                "allow.auto.create.topics", false),
            new StringDeserializer(), new StringDeserializer());
        reader.assign(List.of(new TopicPartition("dlq.lines", 0), new TopicPartition("counts", 0), new TopicPartition("counts", 1),
            new TopicPartition("joined", 0), new TopicPartition("joined", 1)));
        while (true) {
            for (var record : reader.poll(Duration.ofSeconds(1))) {
                switch (record.topic()) {
                    case "counts" -> counts.put(record.key(), record.value());
                    case "joined" -> require(joined.add(record.key()), record.key() + " was joined twice");
                    default -> letters.add(record.key());
                }
            }
        }
    }

    private TopicPartitionInfo firstPartition(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().get(0);
    }

    private void configure(String group, String name, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group),
            List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)))).all().get();
    }
}
