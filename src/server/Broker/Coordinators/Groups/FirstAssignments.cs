using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Coordinators.Groups;

/// <summary>When a partition without a commit was assigned, and the first offset after that; -1 while that is not known.</summary>
internal readonly record struct FirstAssignment(Uuid TopicId, long AtMs, long Offset = -1);

/// <summary>
/// Remembers the assignments of partitions without a commit, for as long as their group has members. A consumer that is stuck causes
/// rebalances, which must not make its lag young again. Thread-safe.
/// </summary>
internal sealed class FirstAssignments
{
    // A third of the budget, at about 80 bytes each. Further partitions count from their group's latest assignment.
    private static readonly long CountMax = MemoryPlan.OfProcess.LagBytes / 3 / 80;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Group, TopicPartition Partition), FirstAssignment> _known = [];

    /// <summary>Forgets the partitions that have got a commit or have lost their member.</summary>
    /// <param name="groups">All that this broker coordinates.</param>
    public void Prune(IReadOnlyList<GroupProgress> groups)
    {
        lock (_lock)
        {
            if (_known.Count == 0) return;
            HashSet<string> rebalancing =
                [.. groups.Where(static each => each is { MemberCount: > 0, StateName: not "Stable" }).Select(static each => each.GroupId)];
            HashSet<(string, TopicPartition)> assigned =
                [.. groups.SelectMany(static group => group.Uncommitted, static (group, name) => (group.GroupId, name))];
            foreach (var key in _known.Keys.Where(key => !assigned.Contains(key) && !rebalancing.Contains(key.Group))) _known.Remove(key);
            if (_known.Count == 0) _known.TrimExcess();
        }
    }

    public FirstAssignment Of(GroupProgress group, TopicPartition partition, Uuid topicId, long wallClockMs)
    {
        FirstAssignment latest = new(topicId, group.AssignedMs > 0 ? Math.Min(group.AssignedMs, wallClockMs) : wallClockMs);
        lock (_lock)
        {
            // The offset means nothing in a topic that was created again.
            FirstAssignment first = _known.GetValueOrDefault((group.GroupId, partition), latest);
            if (first.TopicId == topicId) return first;
            _known.Remove((group.GroupId, partition));
            return latest;
        }
    }

    public void Remember(GroupProgress group, TopicPartition partition, FirstAssignment assignment)
    {
        lock (_lock)
        {
            if (_known.Count < CountMax) _known.TryAdd((group.GroupId, partition), assignment);
        }
    }
}
