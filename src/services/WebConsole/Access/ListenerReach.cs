using System.Net;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Security.Listeners;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>Whether the sender of an HTTP request could connect to a Kafka listener, and so may be one of its users.</summary>
internal static class ListenerReach
{
    /// <summary>A proxy on this machine counts as this machine, because it could forward the Kafka listener as well.</summary>
    public static bool Includes(IConsoleNode node, ListenerIdentity listener, HttpRequest request) =>
        node.Endpoints.GetValueOrDefault(listener.Name)?.Address is { } bound
        && (bound.Equals(IPAddress.Any) || bound.Equals(IPAddress.IPv6Any) || bound.Equals(request.LocalAddress)
            || IPAddress.IsLoopback(request.LocalAddress) || listener.Name == node.Config.Observation.Console.Listener);

    /// <summary>Why it could not, and the way out.</summary>
    public static string Explain(ListenerIdentity listener, HttpRequest request) =>
        $"{listener.Name} does not listen at {request.LocalAddress}. To accept its users there, set "
        + $"{ConsoleConfig.ListenerProperty}={listener.Name}";
}
