using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// The soft state of a streams group, which members exchange through the coordinator. It is not in the log, because members send it again.
/// </summary>
internal sealed class StreamsSoftState
{
    // Longer than a member needs to take over its tasks, and shorter than it may take to revoke them.
    private const int ResendAfterMs = 10_000;

    private readonly Dictionary<string, long> _resendDeadlines = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TaskOffsets> _offsets = new(StringComparer.Ordinal);

    /// <summary>Bumped when a member with an endpoint gets different tasks, or when an endpoint changes.</summary>
    public int EndpointsEpoch { get; set; }

    /// <summary>The member that requested the shutdown of the whole application; null when none has.</summary>
    public string? ShutdownRequester { get; set; }

    /// <summary>The nodes of the topology; null until a member has described them.</summary>
    public StreamsGroupDescribeResponse.TopologyDescriptionData? Description { get; set; }

    /// <summary>When the description is next requested from a member.</summary>
    public long? NextDescriptionRequestMs { get; set; }

    /// <summary>
    /// Whether to resend a member's assignment. It is resent when the member reported different tasks some time ago, because the response
    /// may have been lost, and at once when the member runs a task that may belong to another.
    /// </summary>
    /// <param name="owned">The tasks that it reports; null when they are unchanged.</param>
    public bool ShouldResendAssignment(StreamsMember member, StreamsTasks? owned, long nowMs)
    {
        if (owned is not null && !owned.Active.All.All(member.Holds)) return true;
        if (owned is not null && owned.HasAllOf(member.Assigned) && member.Assigned.HasAllOf(owned))
        {
            _resendDeadlines.Remove(member.MemberId);
        }
        else if (owned is not null)
        {
            _resendDeadlines.TryAdd(member.MemberId, nowMs + ResendAfterMs);
        }
        return _resendDeadlines.TryGetValue(member.MemberId, out long dueMs) && nowMs >= dueMs && _resendDeadlines.Remove(member.MemberId);
    }

    public TaskOffsets OffsetsOf(string memberId) => _offsets.GetValueOrDefault(memberId, TaskOffsets.None);

    public void SetOffsets(string memberId, TaskOffsets offsets) => _offsets[memberId] = offsets;

    /// <param name="memberId">A member that is gone.</param>
    /// <param name="isLast">True when it was the last member, which clears the shutdown request.</param>
    public void Forget(string memberId, bool isLast)
    {
        _offsets.Remove(memberId);
        _resendDeadlines.Remove(memberId);
        if (isLast) ShutdownRequester = null;
    }
}
