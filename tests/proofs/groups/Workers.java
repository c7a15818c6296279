import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Three members of a share group that is named after their way to acknowledge. Explicit ones reject and release some records. */
final class Workers {
    final Set<Integer> processed = ConcurrentHashMap.newKeySet();
    final Set<Integer> redelivered = ConcurrentHashMap.newKeySet();
    private final Set<Integer> confirmed = ConcurrentHashMap.newKeySet();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isOver;

    Workers(String bootstrap, String mode) {
        for (int i = 0; i < 3; i++) threads.add(Proof.background(() -> work(member(bootstrap, mode), mode.equals("explicit"))));
    }

    static boolean isBad(int number) {
        return number % 20 == 0;
    }

    static ShareConsumer<String, String> member(String bootstrap, String mode) {
        var member = new KafkaShareConsumer<>(
            Map.of("bootstrap.servers", bootstrap, "group.id", mode, "share.acknowledgement.mode", mode),
            new StringDeserializer(), new StringDeserializer());
        member.subscribe(List.of("lines"));
        return member;
    }

    void close() throws Exception {
        isOver = true;
        for (Thread thread : threads) thread.join();
    }

    private void work(ShareConsumer<String, String> member, boolean isExplicit) {
        while (!isOver) {
            Map<Integer, List<Integer>> settled = new HashMap<>();
            for (var record : member.poll(Duration.ofSeconds(1))) {
                int number = Integer.parseInt(record.key());
                boolean isFirst = record.deliveryCount().orElseThrow() == 1;
                Proof.require(!confirmed.contains(number), number + " came again after its acknowledgement was confirmed");
                if (!isFirst) redelivered.add(number);
                if (isExplicit && isFirst && number % 7 == 0) {
                    member.acknowledge(record, AcknowledgeType.RELEASE);
                    continue;
                }
                if (isExplicit) member.acknowledge(record, isBad(number) ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
                processed.add(number);
                settled.computeIfAbsent(record.partition(), partition -> new ArrayList<>()).add(number);
            }
            member.commitSync().forEach((partition, error) -> {
                if (error.isEmpty()) confirmed.addAll(settled.getOrDefault(partition.partition(), List.of()));
            });
        }
        member.close();
    }
}
