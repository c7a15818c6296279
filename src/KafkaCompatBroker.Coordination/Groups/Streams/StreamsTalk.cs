using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordination.Groups.Streams;

/// <summary>What the members of a streams group say to each other through the coordinator. Not in the log: they say it again.</summary>
internal sealed class StreamsTalk
{
    // Longer than a member needs to take its tasks, shorter than it may take to give them up.
    private const int RemindAfterMs = 10_000;

    private readonly Dictionary<string, long> _reminders = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TaskOffsets> _offsets = new(StringComparer.Ordinal);

    /// <summary>Grows when somebody who may be asked for state has other tasks, or another address.</summary>
    public int EndpointsEpoch { get; set; }

    /// <summary>The member that wants all of the application to end; null when none does.</summary>
    public string? ShutdownRequester { get; set; }

    /// <summary>The nodes of the topology; null until a member has described them.</summary>
    public StreamsGroupDescribeResponse.TopologyDescriptionData? Description { get; set; }

    /// <summary>When a member is asked for that next.</summary>
    public long? AsksForDescriptionAtMs { get; set; }

    /// <summary>
    /// Whether a member is told its tasks again: it said some time ago that it has others, so the answer that told it may have been lost.
    /// At once when it processes what may be another one's.
    /// </summary>
    /// <param name="member">The member.</param>
    /// <param name="owned">What it says that it has; null when that is as before.</param>
    /// <param name="nowMs">The time in milliseconds.</param>
    public bool Reminds(StreamsMember member, StreamsTasks? owned, long nowMs)
    {
        if (owned is not null && !owned.Active.All.All(member.Holds)) return true;
        if (owned is not null && owned.HasAllOf(member.Assigned) && member.Assigned.HasAllOf(owned)) _reminders.Remove(member.MemberId);
        else if (owned is not null) _reminders.TryAdd(member.MemberId, nowMs + RemindAfterMs);
        return _reminders.TryGetValue(member.MemberId, out long dueMs) && nowMs >= dueMs && _reminders.Remove(member.MemberId);
    }

    public TaskOffsets OffsetsOf(string memberId) => _offsets.GetValueOrDefault(memberId, TaskOffsets.None);

    public void SetOffsets(string memberId, TaskOffsets offsets) => _offsets[memberId] = offsets;

    /// <param name="memberId">A member that is gone.</param>
    /// <param name="isLast">True when it was the last one: whoever comes next begins anew.</param>
    public void Forget(string memberId, bool isLast)
    {
        _offsets.Remove(memberId);
        _reminders.Remove(memberId);
        if (isLast) ShutdownRequester = null;
    }
}
