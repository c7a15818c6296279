using System.Net.Sockets;
using System.Security.Authentication;
using KafkaCompatBroker.Client.Connections;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>Why another node cannot be used, and what an operator can do about it.</summary>
/// <param name="Cause">A clause without a full stop.</param>
/// <param name="Remedy">A sentence.</param>
/// <param name="MayPass">Whether the same happens for a moment while that node starts or stops.</param>
internal sealed record PeerFault(string Cause, string Remedy, bool MayPass = false)
{
    private const string CheckAddress =
        "its address in controller.quorum.voters, controller.quorum.bootstrap.servers or its advertised.listeners";

    private const string CheckProtocol = "Give the listener the same protocol in listener.security.protocol.map of both nodes";

    public static PeerFault NoControllerListener { get; } = new(
        "this port is not a controller listener", $"Correct {CheckAddress}: it must be that of a listener in controller.listener.names.");

    public static PeerFault SameId { get; } = new(
        "the active controller has the node.id of this node",
        "Give each node a node.id of its own. If this node has just replaced that controller, wait for the election.", MayPass: true);

    public static PeerFault NoListener(string name) => new(
        $"it has no listener {name}", "Every broker needs the listener that inter.broker.listener.name of any other names.", MayPass: true);

    /// <summary>The fault of a connection that failed before its first response.</summary>
    public static PeerFault Of(SetupProgress progress, Exception cause)
    {
        PeerFault fault = Of(progress.Stage, cause);
        return fault with { Cause = fault.Cause + progress.Addresses };
    }

    private static PeerFault Of(ConnectionStage stage, Exception cause) => (stage, cause) switch
    {
        _ when cause.GetBaseException() is OutOfMemoryException =>
            new("this node has no memory for its response", "Give this node more memory."),
        (ConnectionStage.Resolving, OperationCanceledException or { InnerException: TimeoutException }) =>
            new("its name does not resolve in time", "Check the name servers of this machine.", MayPass: true),
        (ConnectionStage.Resolving, _) => new("its name does not resolve", $"Correct the name service, or {CheckAddress}.", MayPass: true),
        (ConnectionStage.Connecting, { InnerException: SocketException { SocketErrorCode: SocketError.ConnectionRefused } }) =>
            new("the connection is refused", $"Start that node, or correct {CheckAddress}.", MayPass: true),
        (ConnectionStage.Connecting, _) =>
            new("its machine cannot be reached", $"Check that machine, the firewalls on the way, and {CheckAddress}.", MayPass: true),
        (_, OperationCanceledException) => new(
            "it accepts the connection and does not respond", "Check whether that node hangs, or another program has its port.",
            MayPass: true),
        (ConnectionStage.TlsHandshake, { InnerException: AuthenticationException }) => new(
            $"the TLS handshake failed: {cause.Message.TrimEnd('.')}",
            "Both nodes need TLS on this listener, the other's CA in ssl.truststore.location, and their advertised host in "
            + "their certificate."),
        (ConnectionStage.TlsHandshake, _) => new("it closes the connection during the TLS handshake", $"{CheckProtocol}.", MayPass: true),
        (ConnectionStage.Authenticating, ServerErrorException) => new(
            $"SASL authentication failed: {cause.Message.TrimEnd('.')}",
            "Correct the user and the password in this node's sasl.jaas.config for the listener, and check that the other node has "
            + "SASL on it, that user and the mechanism."),
        (ConnectionStage.Authenticating, _) => new(
            $"SASL authentication did not finish: {cause.Message.TrimEnd('.')}", $"{CheckProtocol}. Its log may have the reason.",
            MayPass: true),
        (ConnectionStage.Negotiating, _) => new(
            "it closes the connection, or does not speak Kafka's protocol",
            $"{CheckProtocol}. With TLS it may have refused this node's certificate; its log has the reason.", MayPass: true),
        _ => new(
            "it closes the connection at the first request, as a listener with SASL does without authentication", $"{CheckProtocol}.",
            MayPass: true),
    };

    /// <summary>The fault that an error in a response stands for; null if it needs no operator.</summary>
    public static PeerFault? Of(ApiKey api, ErrorCode error, string? message) => (api, error) switch
    {
        (_, ErrorCode.ClusterAuthorizationFailed) => new(
            "it does not authorize this node (CLUSTER_AUTHORIZATION_FAILED)", "Add this node's principal to super.users of all nodes."),
        (_, ErrorCode.InconsistentClusterId) => new(
            "it belongs to another cluster (INCONSISTENT_CLUSTER_ID)",
            $"Compare cluster.id in meta.properties of both nodes. Correct {CheckAddress}, or format the new node with the cluster's id."),
        (_, ErrorCode.InconsistentVoterSet) => new(
            "it has other voters (INCONSISTENT_VOTER_SET)", "Give all nodes the same controller.quorum.voters.", MayPass: true),
        (_, ErrorCode.InvalidVoterKey) => new(
            "it is not the voter that the quorum knows: its node.id or its directory id differs (INVALID_VOTER_KEY)",
            "If its disk was replaced, run kafka-broker nodes add-voter ID. Otherwise correct its node.id or its address.", MayPass: true),
        (ApiKey.BrokerRegistration, ErrorCode.DuplicateBrokerRegistration) => new(
            "a broker with this node.id still has a session (DUPLICATE_BROKER_REGISTRATION)",
            "After a crash that ends within broker.session.timeout.ms. Otherwise give each node a node.id of its own.", MayPass: true),
        (ApiKey.BrokerRegistration, ErrorCode.InvalidRegistration) => new(
            "it refuses this broker's log directories (INVALID_REGISTRATION)",
            "If they are a copy of another broker's, format empty ones instead."),
        (ApiKey.BrokerRegistration, ErrorCode.UnsupportedVersion) => new(
            "the cluster uses a feature level that this node lacks (UNSUPPORTED_VERSION)",
            "Compare kafka-features.sh describe with this release."),
        (ApiKey.BrokerHeartbeat, ErrorCode.StaleBrokerEpoch or ErrorCode.BrokerIdNotRegistered) => new(
            "this broker's registration was removed, or replaced by that of another process",
            "Check that no other node has this node.id, and restart this one.", MayPass: true),
        (ApiKey.AddRaftVoter, ErrorCode.InvalidRequest) when message is not null =>
            new("it does not make this node a voter", message),
        _ => null,
    };
}
