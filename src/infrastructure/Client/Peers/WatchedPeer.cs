using System.Net;
using KafkaCompatBroker.Network.Connecting;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>Another node, whose connections and responses are reported to <see cref="PeerFaults"/>.</summary>
/// <param name="Faults">Those of this node.</param>
/// <param name="Role">"controller" or "broker".</param>
/// <param name="NodeId">Negative if it is not known, as for a bootstrap server.</param>
/// <param name="Address">Where this node connects to.</param>
public sealed record WatchedPeer(PeerFaults Faults, string Role, int NodeId, DnsEndPoint Address)
{
    /// <summary>Reports the error code of a response, also if it is none.</summary>
    public void Responded(ApiKey api, ErrorCode error, string? message = null) => Faults.Note(this, api, PeerFault.Of(api, error, message));

    /// <summary>Reports whether a fetch of the metadata log was understood.</summary>
    public void FetchedMetadata(ErrorCode error) => Faults.Note(
        this, ApiKey.Fetch,
        error is ErrorCode.UnknownTopicId or ErrorCode.UnknownTopicOrPartition
            ? PeerFault.NoControllerListener : PeerFault.Of(ApiKey.Fetch, error, null));

    /// <summary>Reports, in place of <see cref="FetchedMetadata"/>, that the peer names a leader with the id of this new node.</summary>
    public void NamedOwnId() => Faults.Note(this, ApiKey.Fetch, PeerFault.SameId);

    public override string ToString() => $"{(NodeId < 0 ? $"the {Role}" : $"{Role} {NodeId}")} at {Address.HostAndPort()}";
}
