using System.Net;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>Whether the console shows messages to users on other machines who have not logged in.</summary>
internal static class MessageAccess
{
    /// <summary>
    /// An operator who binds all Kafka listeners to loopback wants the data to stay on this machine, even if the HTTP port is open for
    /// metrics. Only a property of the console that lets everybody in overrides that.
    /// </summary>
    public static bool IsLocalOnly(IConsoleNode node)
    {
        if (node.Config.Observation.Console is { Mode: ConsoleMode.Full } or { Listener: not null }) return false;
        IReadOnlyDictionary<string, IPEndPoint> bound = node.Endpoints;
        return node.Listeners.All(listener => !bound.TryGetValue(listener.Name, out IPEndPoint? at) || IPAddress.IsLoopback(at.Address));
    }

    /// <summary>Whether anybody who reaches the console can read messages, as the listeners are now.</summary>
    public static bool IsOpenToAll(IConsoleNode node)
    {
        if (!node.Config.IsBroker || node.Config.Observation.Console.Mode == ConsoleMode.Off || IsLocalOnly(node)) return false;
        try
        {
            return ConsoleListener.Choose(node) is { Sasl: null } listener && listener != node.Https;
        }
        catch (RefusedCallException)
        {
            // The console refuses every user.
            return false;
        }
    }
}
