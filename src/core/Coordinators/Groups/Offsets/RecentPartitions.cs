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
    public void Add(ShardStep step, IEnumerable<(TopicImage Topic, int First)> topics)
    {
        Run fromNow = new(_table.Image.Offset, FrozenDictionary<Uuid, Arrival>.Empty);
        foreach (Group group in _table.Groups.Where(static group => group.MemberCount > 0)) _runs.TryAdd(group.GroupId, fromNow);
        if (_runs.Count == 0) return;
        foreach ((TopicImage topic, int first) in topics)
        {
            _arrivals[topic.Id] = [.. _arrivals.GetValueOrDefault(topic.Id, []), Arrive(step, first)];
        }

        KeepUntilExpired(step);
    }

    /// <summary>The same for the partitions that a running group's assignment lacks. Called on loading.</summary>
    public void AddUnassigned(ShardStep step, string groupId, IEnumerable<(TopicImage Topic, int First)> topics)
    {
        Dictionary<Uuid, Arrival> unassigned = topics.ToDictionary(static each => each.Topic.Id, each => Arrive(step, each.First));
        if (unassigned.Count == 0) return;
        _runs[groupId] = new(_table.Image.Offset, unassigned);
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

    /// <summary>The first of a topic's recent partitions that have appeared while the group was running; null if there is none.</summary>
    public int? FirstFor(ShardStep step, string groupId, string topic)
    {
        if (!_runs.TryGetValue(groupId, out Run? run) || !HasMembers(groupId)) return null;
        Uuid id = _table.TopicIdOf(topic);
        if (run.Unassigned.TryGetValue(id, out Arrival found) && step.NowMs < found.UntilMs) return found.First;
        foreach (Arrival arrival in _arrivals.GetValueOrDefault(id, []))
        {
            if (arrival.Offset >= run.Since && step.NowMs < arrival.UntilMs) return arrival.First;
        }

        return null;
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

    /// <param name="Since">The group has had members since this offset of the metadata log.</param>
    /// <param name="Unassigned">What its assignment lacked when this coordinator took over.</param>
    private sealed record Run(long Since, IReadOnlyDictionary<Uuid, Arrival> Unassigned);

    private readonly record struct Arrival(int First, long Offset, long UntilMs);
}
