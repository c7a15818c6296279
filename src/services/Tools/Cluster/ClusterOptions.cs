using KafkaCompatBroker.Client;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Cluster;

/// <summary>The connection options of tools with subcommands.</summary>
internal static class ClusterOptions
{
    public static readonly Option Server = new("bootstrap-server", "The servers to connect to, as host:port,host:port.");
    public static readonly Option Controller = new("bootstrap-controller", "Controllers to connect to instead.");
    public static readonly Option Config = new("command-config", "Properties of the client, such as security.protocol.");

    /// <exception cref="ToolFailure">No servers were named, or both kinds.</exception>
    public static ClusterClient Connect(ToolContext context, GivenOptions given)
    {
        string? servers = given.Value(Server.Name);
        string? controllers = given.Value(Controller.Name);
        if (servers is null == controllers is null)
        {
            throw new ToolFailure(servers is null
                ? "You must specify either --bootstrap-controller or --bootstrap-server."
                : "You cannot specify both --bootstrap-controller and --bootstrap-server.");
        }

        Dictionary<string, string> properties = Properties(context, given, "config");
        return new ClusterClient(ClientProperties.Settings(context, servers ?? controllers!, properties, controllers is not null));
    }

    /// <summary>Reads the properties in the file named by --command-config or by its deprecated name.</summary>
    public static Dictionary<string, string> Properties(ToolContext context, GivenOptions given, string old) =>
        ClientProperties.Read(context, given.Value(RenamedOptions.Name(context, given, Config.Name, old)));
}
