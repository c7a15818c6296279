using KafkaCompatBroker.Client;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Cluster;

/// <summary>The connection options of tools with subcommands.</summary>
internal static class ClusterOptions
{
    public static readonly Option Server =
        new("bootstrap-server", "The servers to connect to, as host:port,host:port.") { NamesServers = true };

    public static readonly Option Controller = new("bootstrap-controller", "Controllers to connect to instead.");
    public static readonly Option Config = new("command-config", "Properties of the client, such as security.protocol.");

    /// <param name="change">What the call deletes, resets or alters, as in "delete the topic a"; null if nothing.</param>
    /// <exception cref="ToolFailure">Servers are required and were not named, or both kinds were.</exception>
    public static ClusterClient Connect(ToolContext context, GivenOptions given, string? change)
    {
        if (ToolConnection.LacksServer(context, given))
        {
            throw new ToolFailure("You must specify either --bootstrap-controller or --bootstrap-server.");
        }

        if (given.Has(Server.Name) && given.Has(Controller.Name))
        {
            throw new ToolFailure("You cannot specify both --bootstrap-controller and --bootstrap-server.");
        }

        return ToolConnection.Connect(context, given, change, FileOption(context, given, "config"));
    }

    /// <summary>The name of --command-config, or its deprecated name if that was given.</summary>
    public static string FileOption(ToolContext context, GivenOptions given, string old) =>
        RenamedOptions.Name(context, given, Config.Name, old);
}
