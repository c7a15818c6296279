using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>The listener by which brokers reach each other, and how they make themselves known there.</summary>
public sealed record PeerListener(string Name, NodeSecurity Security, NetworkLink? Link = null)
{
    /// <inheritdoc cref="NodeConnection.Introduction"/>
    public EnvelopeRequest? Introduction { get; init; }
}
