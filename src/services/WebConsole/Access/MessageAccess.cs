using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>Whether the console shows messages to users on other machines who have not logged in.</summary>
internal static class MessageAccess
{
    /// <summary>
    /// The HTTP port is often open for metrics while a firewall, which the node cannot see, protects the Kafka ports. So only a property
    /// of the console that lets everybody in shows messages there.
    /// </summary>
    public static bool IsShown(IConsoleNode node, bool isAtKafkaPort) =>
        isAtKafkaPort || node.Config.Observation.Console is { Mode: ConsoleMode.Full } or { Listener: not null };

    /// <summary>Whether anybody who reaches the console at a port can read messages, as the listeners are now.</summary>
    public static bool IsOpenToAll(IConsoleNode node, bool isAtKafkaPort)
    {
        if (!node.Config.IsBroker || node.Config.Observation.Console.Mode == ConsoleMode.Off || !IsShown(node, isAtKafkaPort)) return false;
        try
        {
            return ConsoleListener.Choose(node)[0] is { Sasl: null } listener && listener != node.Https;
        }
        catch (RefusedCallException)
        {
            // The console refuses every user.
            return false;
        }
    }
}
