import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.PartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;
import org.apache.kafka.coordinator.group.api.assignor.SubscriptionType;
import org.apache.kafka.coordinator.group.modern.Assignment;
import org.apache.kafka.coordinator.group.modern.GroupSpecImpl;
import org.apache.kafka.coordinator.group.modern.MemberSubscriptionAndAssignmentImpl;

/** A consumer group or share group, as Kafka's assignors see it. */
record AssignedGroup(Map<Uuid, Integer> partitionCounts, Map<String, Member> members) implements SubscribedTopicDescriber {
    /** The instance id is null unless the member is static. */
    record Member(String instanceId, Set<Uuid> topics, Map<Uuid, Set<Integer>> partitions) {}

    /** Returns the partitions of each member. */
    Map<String, Map<Uuid, Set<Integer>>> assign(PartitionAssignor assignor) {
        Map<String, MemberSubscriptionAndAssignmentImpl> states = new HashMap<>();
        Map<Uuid, Map<Integer, String>> owners = new HashMap<>();
        members.forEach((id, member) -> {
            // An assignor may change these collections.
            Map<Uuid, Set<Integer>> owned = new HashMap<>();
            member.partitions.forEach((topic, partitions) -> {
                owned.put(topic, new HashSet<>(partitions));
                partitions.forEach(partition -> owners.computeIfAbsent(topic, unused -> new HashMap<>()).put(partition, id));
            });
            states.put(id, new MemberSubscriptionAndAssignmentImpl(
                /* rackId */ Optional.empty(), Optional.ofNullable(member.instanceId), member.topics, new Assignment(owned)));
        });

        boolean isMixed = members.values().stream().map(Member::topics).distinct().count() > 1;
        var spec = new GroupSpecImpl(states, isMixed ? SubscriptionType.HETEROGENEOUS : SubscriptionType.HOMOGENEOUS, owners);
        Map<String, Map<Uuid, Set<Integer>>> result = new TreeMap<>();
        assignor.assign(spec, this).members().forEach((id, assignment) -> result.put(id, assignment.partitions()));
        return result;
    }

    @Override
    public int numPartitions(Uuid topic) {
        return partitionCounts.get(topic);
    }

    @Override
    public Set<String> racksForPartition(Uuid topic, int partition) {
        return Set.of();
    }
}
