using KafkaCompatBroker.Broker.Security;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Peers;

/// <summary>The listener by which brokers reach each other, and how they make themselves known there.</summary>
public sealed record PeerListener(string Name, NodeSecurity Security, NetworkLink? Link = null)
{
    /// <inheritdoc cref="NodeConnection.Introduction"/>
    internal EnvelopeRequest? Introduction { get; init; }
}
