using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Assignors;

/// <summary>
/// The uniform assignment for heterogeneous subscriptions. Members keep their partitions, and unassigned ones go to the least loaded
/// subscriber. Then partitions move, topic by topic, from the most loaded subscriber to the least loaded until no move improves the
/// balance.
/// </summary>
internal sealed class UniformBalancing
{
    /// <summary>Maximum number of passes over the topics; a few are enough in practice.</summary>
    private const int PassesMax = 16;

    private const int NoOwner = -1;

    private readonly AssignorMember[] _members;
    private readonly int[] _loads;
    private readonly Dictionary<Uuid, List<int>> _subscribers = [];
    private readonly Dictionary<Uuid, int[]> _owners = [];

    public UniformBalancing(AssignorMember[] members, Func<Uuid, int> partitionCount)
    {
        _members = members;
        _loads = new int[members.Length];
        for (int member = 0; member < members.Length; member++)
        {
            foreach (Uuid topic in members[member].Topics)
            {
                if (!_subscribers.TryGetValue(topic, out List<int>? list))
                {
                    _subscribers.Add(topic, list = []);
                    int[] owners = new int[partitionCount(topic)];
                    Array.Fill(owners, NoOwner);
                    _owners.Add(topic, owners);
                }

                list.Add(member);
            }
        }
    }

    public IReadOnlyDictionary<string, PartitionsByTopic> Assign()
    {
        Keep();

        // Topics with the most partitions per subscriber come first, then those with the fewest subscribers.
        Uuid[] topics = [.. _subscribers.Keys
            .OrderByDescending(topic => (double)_owners[topic].Length / _subscribers[topic].Count)
            .ThenBy(topic => _subscribers[topic].Count)
            .ThenBy(static topic => topic)];
        foreach (Uuid topic in topics) Fill(topic);

        int unchanged = 0;
        for (int i = 0; i < PassesMax * topics.Length && unchanged < topics.Length; i++)
        {
            unchanged = Balance(topics[i % topics.Length]) ? 0 : unchanged + 1;
        }

        return Result();
    }

    private void Keep()
    {
        for (int member = 0; member < _members.Length; member++)
        {
            foreach ((Uuid topic, int[] partitions) in _members[member].Target.Topics)
            {
                if (!_members[member].Topics.Contains(topic)) continue;
                int[] owners = _owners[topic];
                foreach (int partition in partitions)
                {
                    if (partition >= owners.Length || owners[partition] != NoOwner) continue;
                    owners[partition] = member;
                    _loads[member]++;
                }
            }
        }
    }

    private void Fill(Uuid topic)
    {
        int[] owners = _owners[topic];
        if (!owners.Contains(NoOwner)) return;
        SortedSet<(int Load, int Member)> byLoad = [.. _subscribers[topic].Select(member => (_loads[member], member))];
        for (int partition = 0; partition < owners.Length; partition++)
        {
            if (owners[partition] != NoOwner) continue;
            (int load, int member) = byLoad.Min;
            byLoad.Remove((load, member));
            byLoad.Add((load + 1, member));
            owners[partition] = member;
            _loads[member]++;
        }
    }

    /// <returns>True when a partition moved.</returns>
    private bool Balance(Uuid topic)
    {
        List<int> subscribers = _subscribers[topic];
        if (subscribers.Max(member => _loads[member]) - subscribers.Min(member => _loads[member]) <= 1) return false;

        int[] owners = _owners[topic];
        Dictionary<int, Stack<int>> owned = [];
        for (int partition = 0; partition < owners.Length; partition++)
        {
            if (!owned.TryGetValue(owners[partition], out Stack<int>? stack)) owned.Add(owners[partition], stack = []);
            stack.Push(partition);
        }

        SortedSet<(int Load, int Member)> takers = [.. subscribers.Select(member => (_loads[member], member))];
        SortedSet<(int Load, int Member)> givers = [.. owned.Keys.Select(member => (_loads[member], member))];
        bool moved = false;
        while (givers.Count > 0 && givers.Max.Load - takers.Min.Load > 1)
        {
            (_, int giver) = givers.Max;
            (_, int taker) = takers.Min;
            int partition = owned[giver].Pop();
            owners[partition] = taker;

            // A member that receives a partition never has to give one up: its load stays below that of every remaining giver.
            Reload(takers, givers, giver, -1, stays: owned[giver].Count > 0);
            Reload(takers, givers, taker, +1, stays: owned.TryGetValue(taker, out Stack<int>? own) && own.Count > 0);
            moved = true;
        }

        return moved;
    }

    private void Reload(
        SortedSet<(int Load, int Member)> takers, SortedSet<(int Load, int Member)> givers, int member, int change, bool stays)
    {
        takers.Remove((_loads[member], member));
        givers.Remove((_loads[member], member));
        _loads[member] += change;
        takers.Add((_loads[member], member));
        if (stays) givers.Add((_loads[member], member));
    }

    private Dictionary<string, PartitionsByTopic> Result()
    {
        List<(Uuid, int)>[] assigned = _members.ToArray(static _ => new List<(Uuid, int)>());
        foreach ((Uuid topic, int[] owners) in _owners)
        {
            for (int partition = 0; partition < owners.Length; partition++) assigned[owners[partition]].Add((topic, partition));
        }

        Dictionary<string, PartitionsByTopic> result = new(StringComparer.Ordinal);
        for (int member = 0; member < _members.Length; member++)
        {
            result.Add(_members[member].MemberId, PartitionsByTopic.Of(assigned[member]));
        }

        return result;
    }
}
