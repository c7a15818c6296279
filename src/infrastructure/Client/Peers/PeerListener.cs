using KafkaCompatBroker.Network.Transports;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>The inter-broker listener, and how brokers authenticate on it.</summary>
public sealed record PeerListener(string Name, NodeSecurity Security, NetworkLink? Link = null)
{
    /// <inheritdoc cref="NodeConnection.Introduction"/>
    public EnvelopeRequest? Introduction { get; init; }

    /// <summary>Whether a broker that refuses the introduction, as Apache Kafka does, gets the requests in this node's name.</summary>
    public bool IsIntroductionOptional { get; init; }

    /// <summary>Null for connections that are made for a user, whose failures say nothing about the cluster.</summary>
    public PeerFaults? Faults { get; init; }
}
