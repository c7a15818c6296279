using System.Net;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Configuration;
using Microsoft.Extensions.Logging;
using static KafkaCompatBroker.Protocol.Messages.MetadataResponse;

namespace KafkaCompatBroker.Broker.Handlers.Topics;

/// <summary>Warns once when a client on another host, such as a second container, is sent to a loopback address. Thread-safe.</summary>
public sealed class LoopbackWarning(ILogger logger)
{
    private bool _hasWarned;

    internal void Check(EndPoint remote, EndPoint local, string listener, MetadataResponseBroker[] brokers)
    {
        if (!_hasWarned && (remote, local) is (IPEndPoint client, IPEndPoint node) && IsOnAnotherHost(client.Address, node.Address)
            && Array.Find(brokers, static broker => ListenerConfig.IsLoopbackHost(broker.Host)) is { } advertised
            && !Interlocked.Exchange(ref _hasWarned, true))
        {
            IPAddress address = client.Address.IsIPv4MappedToIPv6 ? client.Address.MapToIPv4() : client.Address;
            BrokerLog.SentToLoopback(logger, address, advertised.Host, advertised.Port, listener);
        }
    }

    // Docker forwards a published port from the gateway of its network, whose address ends in 1. For those clients localhost is right.
    private static bool IsOnAnotherHost(IPAddress client, IPAddress node) =>
        !IPAddress.IsLoopback(client) && !client.Equals(node) && client.GetAddressBytes()[^1] != 1;
}
