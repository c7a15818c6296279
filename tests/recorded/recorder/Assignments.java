import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.PartitionAssignor;
import org.apache.kafka.coordinator.group.assignor.RangeAssignor;
import org.apache.kafka.coordinator.group.assignor.UniformAssignor;

/** Single decisions of Kafka's assignors for consumer groups, with static members and empty topics. AssignorTests compares each one. */
final class Assignments {
    private static final int GROUPS = 15;

    private final Random random = new Random(Recorder.SEED);
    private final List<String> lines = new ArrayList<>();

    static String record() {
        var assignments = new Assignments();
        for (PartitionAssignor assignor : List.of(new UniformAssignor(), new RangeAssignor())) {
            for (int count = 0; count < GROUPS; count++) assignments.play(assignor);
        }
        return "[\n" + String.join(",\n", assignments.lines) + "\n]\n";
    }

    /** A new group is assigned, then loses a member, and then gains one. */
    private void play(PartitionAssignor assignor) {
        Map<Uuid, Integer> partitionCounts = new LinkedHashMap<>();
        for (int count = 1 + random.nextInt(4); count > 0; count--) {
            partitionCounts.put(uuid(), random.nextInt(6) == 0 ? 0 : 1 + random.nextInt(8));
        }

        var members = new TreeMap<String, AssignedGroup.Member>();
        var group = new AssignedGroup(partitionCounts, members);
        boolean isMixed = random.nextInt(3) == 0;
        boolean hasStaticMembers = random.nextInt(4) == 0;
        for (int count = 2 + random.nextInt(4); count > 0; count--) join(group, isMixed, hasStaticMembers);
        assign(group, assignor);
        members.pollFirstEntry();
        assign(group, assignor);
        join(group, isMixed, hasStaticMembers);
        assign(group, assignor);
    }

    private void join(AssignedGroup group, boolean isMixed, boolean mayBeStatic) {
        Set<Uuid> topics = new LinkedHashSet<>(group.partitionCounts().keySet());
        if (isMixed) topics.removeIf(topic -> topics.size() > 1 && random.nextBoolean());
        String instanceId = mayBeStatic && random.nextBoolean() ? "instance-" + uuid() : null;
        group.members().put(uuid().toString(), new AssignedGroup.Member(instanceId, topics, Map.of()));
    }

    private void assign(AssignedGroup group, PartitionAssignor assignor) {
        ObjectNode line = Json.object().put("assignor", assignor.name());
        ObjectNode topics = line.putObject("topics");
        group.partitionCounts().forEach((topic, count) -> topics.put(topic.toString(), count));
        ArrayNode members = line.putArray("members");
        group.members().forEach((id, member) -> {
            ObjectNode entry = members.addObject().put("memberId", id).put("instanceId", member.instanceId());
            entry.set("topics", Json.of(member.topics().stream().map(Uuid::toString).toList()));
            entry.set("owned", jsonOf(member.partitions()));
        });

        Map<String, Map<Uuid, Set<Integer>>> assigned = group.assign(assignor);
        group.members().replaceAll((id, member) ->
            new AssignedGroup.Member(member.instanceId(), member.topics(), assigned.getOrDefault(id, Map.of())));
        ObjectNode result = line.putObject("result");
        group.members().forEach((id, member) -> result.set(id, jsonOf(member.partitions())));
        lines.add(line.toString());
    }

    private static JsonNode jsonOf(Map<Uuid, Set<Integer>> partitionsByTopic) {
        Map<String, Set<Integer>> sorted = new TreeMap<>();
        partitionsByTopic.forEach((topic, partitions) -> sorted.put(topic.toString(), new TreeSet<>(partitions)));
        return Json.of(sorted);
    }

    private Uuid uuid() {
        return new Uuid(random.nextLong(), random.nextLong());
    }
}
