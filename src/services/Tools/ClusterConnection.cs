using KafkaCompatBroker.Client;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Configs;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools;

/// <summary>Where a command connects, and as whom: by its options, the variable, or this machine's node.</summary>
internal sealed record ClusterConnection(string Servers, Dictionary<string, string> Properties)
{
    public const string Variable = "KAFKA_COMMAND_CONFIG";
    public const string Property = "bootstrap.servers";

    private const string Controllers = "bootstrap.controllers";
    private const string Localhost = "localhost:9092";
    private const string WithoutIdentity = $"Trying {Localhost} without this node's identity.";

    /// <summary>The file that the properties are from.</summary>
    public string? File { get; private init; }

    /// <summary>Whether the variable named that file, and the command line did not.</summary>
    public bool IsFileOfVariable { get; private init; }

    /// <summary>Whether the command line named the servers, or could not leave them out.</summary>
    public bool IsNamed { get; init; }

    /// <summary>The node whose identity is used.</summary>
    public BrokerConfig? Node { get; private init; }

    /// <summary>The properties of that file as they are written, without those of the command line.</summary>
    public IReadOnlyDictionary<string, string> FileProperties { get; init; } = new Dictionary<string, string>();

    /// <summary>The properties that are written in that file, and are left out.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    public bool IsSecured =>
        !Properties.GetValueOrDefault("security.protocol", "PLAINTEXT").Equals("PLAINTEXT", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether this is where a developer's broker runs.</summary>
    public bool IsUnsecuredLocalhost => Servers == Localhost && !IsSecured;

    public bool HasNodeCredentials => Node is not null && IsSecured;

    /// <summary>The options that name this cluster. None selects the node's identity, so an administrator's takes its place.</summary>
    public string AsOptions => HasNodeCredentials ? $"--{Option.Server.Name} SERVERS --{Option.Config.Name} admin.properties"
        : $"--{Option.Server.Name} {ShellText.Quote(Servers)}"
            + (File is { Length: > 0 } ? $" --{Option.Config.Name} {ShellText.Quote(File)}" : "");

    public static ClusterConnection Choose(ToolContext context, GivenOptions given) =>
        Choose(context, given.Value(Option.Server.Name), given.Value(Option.Config.Name), []);

    /// <param name="pairs">The client properties on the command line, as <c>key=value</c>.</param>
    public static ClusterConnection Choose(ToolContext context, string? servers, string? file, IReadOnlyList<string> pairs)
    {
        string? ofVariable = file is null && context.Environment[Variable] is string { Length: > 0 } named ? named : null;
        file ??= ofVariable;

        // Servers that the user names may be of another cluster, and must not get the node's password.
        if (servers is null && file is null && OfLocalBroker(context) is { } local)
        {
            // Properties may name another user, or turn off the checks that protect the node's password.
            if (pairs is []) return local;
            if (!local.IsUnsecuredLocalhost) context.Log("WARN", $"{WithoutIdentity} Client properties rule it out; set {Variable}.");
        }

        ClusterConnection connection = Read(context, servers, file, pairs);
        MistypedConfigs.LogOfClient(context, file, connection.FileProperties);
        MistypedConfigs.LogOfClient(context, $"--{Option.Property.Name}", PropertyArguments.Merge([], pairs));
        return connection with { IsFileOfVariable = ofVariable is not null };
    }

    /// <summary>Takes only what the command line gives, and neither the variable nor this machine's node.</summary>
    public static ClusterConnection Read(ToolContext context, string? servers, string? file, IReadOnlyList<string> pairs)
    {
        Dictionary<string, string> ofFile = PropertyArguments.Read(file);
        Dictionary<string, string> properties = ClientProperties.Resolve(context, PropertyArguments.Merge(ofFile, pairs));
        if (servers is null && properties.ContainsKey(Controllers) && !properties.ContainsKey(Property))
        {
            // Some of Kafka's tools would report any other failure with exit code 0.
            throw new UsageException(
                $"{Controllers} does not choose the cluster. Set {Property}, or give --{Option.Server.Name} "
                + "or, if the tool has that option, --bootstrap-controller.");
        }

        return new(servers ?? properties.GetValueOrDefault(Property, Localhost), properties) { File = file, FileProperties = ofFile };
    }

    public ClientSettings Settings(ToolContext context) => ClientProperties.Settings(context, Servers, Properties);

    /// <summary>The client of a producer or consumer; its properties get the client id unless they have one.</summary>
    public ClusterClient Connect(ToolContext context, string clientId)
    {
        Properties.TryAdd("client.id", clientId);
        return new(Settings(context));
    }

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
            context.Log("WARN", $"{WithoutIdentity} {problem.Message} Run as root, or set {Variable}.");
            return null;
        }
    }
}
