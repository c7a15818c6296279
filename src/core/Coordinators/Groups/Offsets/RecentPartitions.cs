using System.Collections.Frozen;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Offsets;

/// <summary>
/// The partitions that have appeared recently, and the groups that have had members ever since. Events are ordered by their offsets in the
/// metadata log. Nothing here is persisted, so a new coordinator begins with the partitions that a group's assignment lacks.
/// </summary>
internal sealed class RecentPartitions
{
    // Three times the default interval at which clients refresh their metadata, and so find new partitions.
    private const int RecentMs = 15 * 60_000;
    private const int SweepIntervalMs = 60_000;

    private readonly Dictionary<Uuid, Arrival[]> _arrivals = [];
    private readonly Dictionary<string, Run> _runs = new(StringComparer.Ordinal);
    private readonly GroupTable _table;
    private readonly Deadline _sweep;
    private long _expiresMs;

    public RecentPartitions(GroupTable table)
    {
        _table = table;
        _sweep = table.Deadlines.Make(Sweep);
    }

    /// <summary>Notes the topics that have new partitions in the table's image, each with the first of them.</summary>
    public void Add(ShardStep step, IReadOnlyList<(TopicImage Topic, int First)> topics)
    {
        bool hasNewTopic = topics.Any(static each => each.First == 0);
        foreach (Group group in _table.Groups.Where(static group => group.MemberCount > 0))
        {
            if (!_runs.TryGetValue(group.GroupId, out Run? run))
            {
                _runs.Add(group.GroupId, run = new(_table.Image.Offset, FrozenDictionary<Uuid, Arrival>.Empty));
            }

            if (hasNewTopic) run.NoteMembers(group, _table.Image.Offset);
        }

        if (_runs.Count == 0) return;
        foreach ((TopicImage topic, int first) in topics)
        {
            _arrivals[topic.Id] = [.. _arrivals.GetValueOrDefault(topic.Id, []), Arrive(step, first)];
        }

        KeepUntilExpired(step);
    }

    /// <summary>The same for the partitions that a running group's assignment lacks. Called on loading.</summary>
    public void AddUnassigned(ShardStep step, Group group, IEnumerable<(TopicImage Topic, int First)> topics)
    {
        Dictionary<Uuid, Arrival> unassigned = topics.ToDictionary(static each => each.Topic.Id, each => Arrive(step, each.First));
        if (unassigned.Count == 0) return;
        Run run = _runs[group.GroupId] = new(_table.Image.Offset, unassigned);
        run.NoteMembers(group, _table.Image.Offset);
        KeepUntilExpired(step);
    }

    /// <summary>
    /// Called before each request that may add a member. The records cannot tell when a group was empty, because it also has no members in
    /// the middle of a batch that replaces a static member or changes the protocol.
    /// </summary>
    public void MemberMayJoin(string groupId)
    {
        if (_runs.ContainsKey(groupId) && !HasMembers(groupId)) _runs.Remove(groupId);
    }

    /// <summary>False when no partition has appeared recently while the group was running. Cheap enough for every commit.</summary>
    public bool MayHaveAny(string groupId) => _runs.ContainsKey(groupId);

    /// <summary>
    /// The first of a topic's recent partitions that have appeared while the group was running; null if there is none. A new topic counts
    /// only if a member that is older than the topic subscribes to it. Otherwise a redeployment that adds the topic would replay it.
    /// </summary>
    public int? FirstFor(ShardStep step, Group group, string topic)
    {
        if (!_runs.TryGetValue(group.GroupId, out Run? run) || group.MemberCount == 0) return null;
        Uuid id = _table.TopicIdOf(topic);
        if (run.Unassigned.TryGetValue(id, out Arrival found) && Counts(found)) return found.First;
        foreach (Arrival arrival in _arrivals.GetValueOrDefault(id, []))
        {
            if (arrival.Offset >= run.Since && Counts(arrival)) return arrival.First;
        }

        return null;

        bool Counts(Arrival arrival) =>
            step.NowMs < arrival.UntilMs && (arrival.First > 0 || run.HasSubscriberSince(arrival.Offset, group, topic));
    }

    private bool HasMembers(string groupId) => _table.TryFind(groupId, out Group? group) && group.MemberCount > 0;

    private Arrival Arrive(ShardStep step, int first) => new(first, _table.Image.Offset, step.NowMs + RecentMs);

    private void KeepUntilExpired(ShardStep step)
    {
        _expiresMs = step.NowMs + RecentMs;
        if (!_sweep.IsSet) _sweep.Set(step.NowMs + SweepIntervalMs);
    }

    private void Sweep(ShardStep step)
    {
        foreach ((Uuid id, Arrival[] arrivals) in _arrivals)
        {
            if (arrivals[^1].UntilMs <= step.NowMs || _table.Image.Topic(id) is null) _arrivals.Remove(id);
        }

        foreach (string groupId in _runs.Keys)
        {
            if (_expiresMs <= step.NowMs || !HasMembers(groupId)) _runs.Remove(groupId);
        }

        _arrivals.TrimExcess();
        _runs.TrimExcess();
        if (_expiresMs > step.NowMs) _sweep.Set(step.NowMs + SweepIntervalMs);
    }

    /// <param name="since">The group has had members since this offset of the metadata log.</param>
    /// <param name="unassigned">What its assignment lacked when this coordinator took over.</param>
    private sealed class Run(long since, IReadOnlyDictionary<Uuid, Arrival> unassigned)
    {
        // The offset of the first new topic that each member has seen. A member keeps its id through rebalances and changes of the group's
        // protocol, while a restarted one gets another, even if it is static.
        private readonly Dictionary<string, long> _members = new(StringComparer.Ordinal);

        public long Since => since;

        public IReadOnlyDictionary<Uuid, Arrival> Unassigned => unassigned;

        public void NoteMembers(Group group, long offset)
        {
            foreach (string memberId in group.CurrentMemberIds) _members.TryAdd(memberId, offset);
            if (_members.Count == group.MemberCount) return;
            foreach (string memberId in _members.Keys)
            {
                if (!group.Knows(memberId, null)) _members.Remove(memberId);
            }
        }

        public bool HasSubscriberSince(long offset, Group group, string topic) =>
            _members.Any(member => member.Value <= offset && group.IsMemberSubscribedTo(member.Key, topic));
    }

    private readonly record struct Arrival(int First, long Offset, long UntilMs);
}
