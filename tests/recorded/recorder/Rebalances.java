import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.PartitionAssignor;
import org.apache.kafka.coordinator.group.api.streams.assignor.TopologyDescriber;
import org.apache.kafka.coordinator.group.assignor.RangeAssignor;
import org.apache.kafka.coordinator.group.assignor.SimpleAssignor;
import org.apache.kafka.coordinator.group.assignor.UniformAssignor;
import org.apache.kafka.coordinator.group.streams.assignor.AssignmentConfigsImpl;
import org.apache.kafka.coordinator.group.streams.assignor.GroupSpecImpl;
import org.apache.kafka.coordinator.group.streams.assignor.MemberMetadataAndStateImpl;
import org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor;

/**
 * What Kafka's assignors decide while seeded groups gain and lose members. RebalanceHistory.cs has the format. A topic or subtopology
 * is one letter, which is a capital if it has state. A member's id is the digit of its process and that of its thread.
 */
final class Rebalances {
    private static final int GROUPS = 20;
    private static final int STEPS = 7;

    private record Member(Set<String> topics, Map<String, Set<Integer>> active, Map<String, Set<Integer>> standby) {}

    private record Topology(Map<String, Integer> sizes) implements TopologyDescriber {
        @Override
        public List<String> subtopologies() {
            return List.copyOf(sizes.keySet());
        }

        @Override
        public int maxNumInputPartitions(String name) {
            return sizes.get(name);
        }

        @Override
        public boolean isStateful(String name) {
            return Character.isUpperCase(name.charAt(0));
        }
    }

    static String record() {
        var text = new StringBuilder();
        for (String kind : List.of("range", "uniform", "uniform-mixed", "simple", "simple-mixed", "sticky")) {
            var random = new Random(1);
            for (int count = 0; count < GROUPS; count++) play(kind, random, text);
        }
        return text.toString();
    }

    private static void play(String kind, Random random, StringBuilder text) {
        boolean isStreams = kind.equals("sticky");
        Map<String, Integer> sizes = new TreeMap<>();
        for (int topic = random.nextInt(4); topic >= 0; topic--) {
            sizes.put(Character.toString((isStreams && random.nextInt(3) > 0 ? 'A' : 'a') + topic), 1 + random.nextInt(12));
        }
        int standbys = isStreams ? random.nextInt(3) : 0;
        String sizesText = sizes.keySet().stream().map(name -> name + sizes.get(name)).collect(Collectors.joining(","));
        text.append(kind + " " + standbys + " " + sizesText + "\n");

        Map<String, Member> members = new TreeMap<>();
        for (int step = 0; step < STEPS; step++) {
            List<String> processes = members.keySet().stream().map(Rebalances::processOf).distinct().toList();
            if (processes.size() > 2 && random.nextBoolean()) {
                String leaving = processes.get(random.nextInt(processes.size()));
                members.keySet().removeIf(id -> processOf(id).equals(leaving));
            } else {
                Set<String> topics = new TreeSet<>(sizes.keySet());
                if (kind.endsWith("mixed")) topics.removeIf(name -> topics.size() > 1 && random.nextInt(3) == 0);
                // Processes do not join in the order of their ids.
                int process = step * 3 % STEPS;
                for (int thread = random.nextInt(3); thread >= 0; thread--) {
                    members.put(process + "" + thread, new Member(topics, Map.of(), Map.of()));
                }
            }

            if (isStreams) {
                assignTasks(members, sizes, standbys);
            } else {
                assignPartitions(members, sizes, assignorOf(kind));
            }
            members.forEach((id, member) ->
                text.append(" " + String.join(":", id, String.join("", member.topics), textOf(member.active), textOf(member.standby))));
            text.append("\n");
        }
    }

    private static void assignTasks(Map<String, Member> members, Map<String, Integer> sizes, int standbys) {
        Map<String, MemberMetadataAndStateImpl> states = new HashMap<>();
        members.forEach((id, member) -> states.put(id, new MemberMetadataAndStateImpl(
            Optional.empty(), Optional.empty(), processOf(id), Map.of(), member.active, member.standby, Map.of(), Map.of(), Map.of())));
        var group = new GroupSpecImpl(states, new AssignmentConfigsImpl(standbys, List.of()));
        var result = new StickyTaskAssignor().assign(group, new Topology(sizes)).members();
        members.replaceAll((id, member) -> new Member(member.topics, result.get(id).activeTasks(), result.get(id).standbyTasks()));
    }

    private static void assignPartitions(Map<String, Member> members, Map<String, Integer> sizes, PartitionAssignor assignor) {
        var group = new AssignedGroup(byId(sizes), new TreeMap<>());
        members.forEach((id, member) -> {
            Set<Uuid> topics = member.topics.stream().map(Rebalances::idOf).collect(Collectors.toSet());
            group.members().put(id, new AssignedGroup.Member(null, topics, byId(member.active)));
        });
        var result = group.assign(assignor);
        members.replaceAll((id, member) -> {
            Map<String, Set<Integer>> active = new HashMap<>();
            result.get(id).forEach((topic, partitions) -> active.put(nameOf(topic), partitions));
            return new Member(member.topics, active, Map.of());
        });
    }

    private static PartitionAssignor assignorOf(String kind) {
        if (kind.equals("range")) return new RangeAssignor();
        return kind.startsWith("uniform") ? new UniformAssignor() : new SimpleAssignor();
    }

    private static <T> Map<Uuid, T> byId(Map<String, T> byName) {
        return byName.keySet().stream().collect(Collectors.toMap(Rebalances::idOf, byName::get));
    }

    private static String processOf(String memberId) {
        return memberId.substring(0, 1);
    }

    private static Uuid idOf(String name) {
        return new Uuid(1, name.charAt(0));
    }

    private static String nameOf(Uuid id) {
        return Character.toString((int) id.getLeastSignificantBits());
    }

    private static String textOf(Map<String, Set<Integer>> tasks) {
        return tasks.keySet().stream()
            .flatMap(name -> tasks.get(name).stream().map(partition -> name + partition))
            .sorted()
            .collect(Collectors.joining(","));
    }
}
