using KafkaCompatBroker.Client;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Configs;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools;

/// <summary>Where the commands that Kafka lacks connect, and as whom: by their options, the variable, or this machine's node.</summary>
internal sealed record ClusterConnection(string Servers, Dictionary<string, string> Properties)
{
    public const string Variable = "KAFKA_COMMAND_CONFIG";

    /// <summary>The file that the properties are from.</summary>
    public string? File { get; private init; }

    /// <summary>The node whose identity is used.</summary>
    public BrokerConfig? Node { get; private init; }

    public static ClusterConnection Choose(ToolContext context, GivenOptions given)
    {
        string? servers = given.Value(Option.Server.Name);
        string? file = given.Value(Option.Config.Name) ?? (context.Environment[Variable] is string { Length: > 0 } named ? named : null);

        // Servers that the user names may be of another cluster, and must not get the node's password.
        if (servers is null && file is null && OfLocalBroker(context) is { } local) return local;
        Dictionary<string, string> properties = ClientProperties.Read(context, file);
        MistypedConfigs.LogOfClient(context, file, properties);
        return new(servers ?? properties.GetValueOrDefault("bootstrap.servers", "localhost:9092"), properties) { File = file };
    }

    public ClientSettings Settings(ToolContext context) => ClientProperties.Settings(context, Servers, Properties);

    private static ClusterConnection? OfLocalBroker(ToolContext context)
    {
        try
        {
            if (ServiceUnit.Find(context) is not { } unit || unit.ReadConfig(context) is not { IsBroker: true } node) return null;
            return new(NodeIdentity.Brokers(node), NodeIdentity.ForBrokers(node)) { Node = node };
        }
        catch (Exception problem) when (ToolFailure.Covers(problem))
        {
            // A machine that has the package only for its tools has no properties.
            if (problem is FileNotFoundException or DirectoryNotFoundException) return null;
            context.Log("WARN", $"Trying localhost:9092 without this node's identity. {problem.Message} Run as root, or set {Variable}.");
            return null;
        }
    }
}
