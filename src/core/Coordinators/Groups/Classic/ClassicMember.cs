using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Classic;

/// <summary>One member of a classic group. Its pending requests and session deadline are not persisted.</summary>
internal sealed class ClassicMember(string memberId, string? instanceId, string clientId, string clientHost)
{
    public string MemberId { get; } = memberId;

    /// <summary>Null unless the member is static.</summary>
    public string? InstanceId { get; } = instanceId;

    public string ClientId { get; } = clientId;

    public string ClientHost { get; } = clientHost;

    public bool IsStatic => InstanceId is not null;

    public int RebalanceTimeoutMs { get; set; }

    public int SessionTimeoutMs { get; set; }

    /// <summary>
    /// The supported protocols in order of preference. Change them through <see cref="ClassicMembers"/>, which keeps the counts.
    /// </summary>
    public IReadOnlyList<ClassicProtocol> Protocols { get; internal set; } = [];

    /// <summary>What the leader assigned to it in the last generation. Change it through <see cref="ClassicMembers"/>.</summary>
    public byte[] Assignment { get; set; } = [];

    /// <summary>Its pending JoinGroup request. Change it through <see cref="ClassicMembers"/>.</summary>
    public JoinWait? Join { get; internal set; }

    /// <summary>Its pending SyncGroup request, which waits for the leader's assignment.</summary>
    public Reply<SyncGroupResponse>? Sync { get; set; }

    /// <summary>
    /// True until the response to its first JoinGroup. A new member cannot send heartbeats yet, and its pending request does not count as
    /// one.
    /// </summary>
    public bool IsNew { get; set; }

    /// <summary>When its session expires.</summary>
    public Deadline? Session { get; set; }

    /// <summary>A member with a pending request counts as alive.</summary>
    public bool IsAliveByPendingRequest => !IsNew && (Join is not null || Sync is not null);

    public byte[] MetadataFor(string? protocolName)
    {
        foreach (ClassicProtocol protocol in Protocols)
        {
            if (protocol.Name == protocolName) return protocol.Metadata;
        }

        return [];
    }

    /// <summary>A pending JoinGroup request and its API version.</summary>
    internal readonly record struct JoinWait(Reply<JoinGroupResponse> Reply, short ApiVersion);
}
