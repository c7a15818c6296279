import java.util.*;
import java.util.stream.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.*;
import org.apache.kafka.coordinator.group.api.streams.assignor.TopologyDescriber;
import org.apache.kafka.coordinator.group.assignor.*;
import org.apache.kafka.coordinator.group.modern.*;
import org.apache.kafka.coordinator.group.streams.assignor.AssignmentConfigsImpl;
import org.apache.kafka.coordinator.group.streams.assignor.MemberMetadataAndStateImpl;
import org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor;

/**
 * Prints what the assignors of Apache Kafka 4.4 decide while seeded groups gain and lose members. RebalanceHistory.cs has the format.
 *
 *     java -cp "KAFKA_HOME/libs/*" Rebalances.java 20 > rebalances.txt
 */
public class Rebalances {
    record Member(Set<String> topics, Map<String, Set<Integer>> active, Map<String, Set<Integer>> standby) {}

    record Topics(Map<String, Integer> sizes) implements SubscribedTopicDescriber, TopologyDescriber {
        public int numPartitions(Uuid id) { return sizes.get(nameOf(id)); }
        public Set<String> racksForPartition(Uuid id, int partition) { return Set.of(); }
        public List<String> subtopologies() { return List.copyOf(sizes.keySet()); }
        public int maxNumInputPartitions(String name) { return sizes.get(name); }
        public boolean isStateful(String name) { return Character.isUpperCase(name.charAt(0)); }
    }

    public static void main(String[] arguments) {
        for (String kind : List.of("range", "uniform", "uniform-mixed", "simple", "simple-mixed", "sticky")) {
            Random random = new Random(1);
            for (int group = 0; group < Integer.parseInt(arguments[0]); group++) play(kind, random);
        }
    }

    static void play(String kind, Random random) {
        boolean isStreams = kind.equals("sticky");
        Map<String, Integer> sizes = new TreeMap<>();
        for (int topic = random.nextInt(4); topic >= 0; topic--) {
            sizes.put(Character.toString((isStreams && random.nextInt(3) > 0 ? 'A' : 'a') + topic), 1 + random.nextInt(12));
        }
        int standbys = isStreams ? random.nextInt(3) : 0;
        System.out.println(kind + " " + standbys + " " + join(sizes.keySet().stream().map(name -> name + sizes.get(name)), ","));
        Map<String, Member> members = new TreeMap<>();
        for (int step = 0; step < 7; step++) {
            List<String> processes = members.keySet().stream().map(id -> id.substring(0, 1)).distinct().toList();
            if (processes.size() > 2 && random.nextBoolean()) {
                String leaving = processes.get(random.nextInt(processes.size()));
                members.keySet().removeIf(id -> id.startsWith(leaving));
            } else {
                Set<String> topics = new TreeSet<>(sizes.keySet());
                if (kind.endsWith("mixed")) topics.removeIf(name -> topics.size() > 1 && random.nextInt(3) == 0);
                for (int thread = random.nextInt(3); thread >= 0; thread--) {
                    members.put(step * 3 % 7 + "" + thread, new Member(topics, Map.of(), Map.of()));
                }
            }
            if (isStreams) assignTasks(members, new Topics(sizes), standbys);
            else assignPartitions(members, new Topics(sizes), kind);
            members.forEach((id, member) -> System.out.print(
                " " + String.join(":", id, String.join("", member.topics), text(member.active), text(member.standby))));
            System.out.println();
        }
    }

    static void assignTasks(Map<String, Member> members, Topics topics, int standbys) {
        Map<String, MemberMetadataAndStateImpl> states = new HashMap<>();
        members.forEach((id, member) -> states.put(id, new MemberMetadataAndStateImpl(Optional.empty(), Optional.empty(),
            id.substring(0, 1), Map.of(), member.active, member.standby, Map.of(), Map.of(), Map.of())));
        var configs = new AssignmentConfigsImpl(standbys, List.of());
        var group = new org.apache.kafka.coordinator.group.streams.assignor.GroupSpecImpl(states, configs);
        var result = new StickyTaskAssignor().assign(group, topics).members();
        members.replaceAll((id, member) -> new Member(member.topics, result.get(id).activeTasks(), result.get(id).standbyTasks()));
    }

    static void assignPartitions(Map<String, Member> members, Topics topics, String kind) {
        Map<String, MemberSubscriptionAndAssignmentImpl> states = new HashMap<>();
        Map<Uuid, Map<Integer, String>> owners = new HashMap<>();
        members.forEach((id, member) -> {
            Map<Uuid, Set<Integer>> owned = new HashMap<>();
            member.active.forEach((name, partitions) -> owned.put(idOf(name), new HashSet<>(partitions)));
            owned.forEach((topic, all) -> all.forEach(index -> owners.computeIfAbsent(topic, key -> new HashMap<>()).put(index, id)));
            Set<Uuid> subscribed = member.topics.stream().map(Rebalances::idOf).collect(Collectors.toSet());
            states.put(id, new MemberSubscriptionAndAssignmentImpl(Optional.empty(), Optional.empty(), subscribed, new Assignment(owned)));
        });
        boolean isMixed = members.values().stream().map(Member::topics).distinct().count() > 1;
        PartitionAssignor assignor =
            kind.equals("range") ? new RangeAssignor() : kind.startsWith("uniform") ? new UniformAssignor() : new SimpleAssignor();
        var group = new GroupSpecImpl(states, isMixed ? SubscriptionType.HETEROGENEOUS : SubscriptionType.HOMOGENEOUS, owners);
        var result = assignor.assign(group, topics).members();
        members.replaceAll((id, member) -> {
            Map<String, Set<Integer>> active = new HashMap<>();
            result.get(id).partitions().forEach((topic, partitions) -> active.put(nameOf(topic), partitions));
            return new Member(member.topics, active, Map.of());
        });
    }

    static Uuid idOf(String name) { return new Uuid(1, name.charAt(0)); }

    static String nameOf(Uuid id) { return Character.toString((int) id.getLeastSignificantBits()); }

    static String text(Map<String, Set<Integer>> tasks) {
        return join(tasks.keySet().stream().flatMap(name -> tasks.get(name).stream().map(partition -> name + partition)).sorted(), ",");
    }

    static String join(Stream<String> words, String separator) { return words.collect(Collectors.joining(separator)); }
}
