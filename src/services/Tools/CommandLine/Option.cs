namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>An option of a tool.</summary>
/// <param name="Name">Without dashes.</param>
/// <param name="Value">What follows it, for the help; in brackets when it may be left out; null when nothing follows.</param>
/// <param name="Help">What it is for.</param>
public sealed record Option(string Name, string? Value, string Help)
{
    public static readonly Option Server =
        new("bootstrap-server", "SERVERS", "REQUIRED: where to connect, as host:port,host:port.") { NamesServers = true };

    public static readonly Option Config =
        new("command-config", "FILE", "Properties of the client, such as security.protocol.") { MayBeEmpty = true };

    public static readonly Option Property = new("command-property", "NAME=VALUE", "A property of the client, over those of the file.");
    public static readonly Option Json = new("json", null, "Prints one JSON object instead of text.");
    public static readonly Option PrintHelp = new("help", null, "Print usage information.");

    /// <summary>An option whose value the help names after it, as Kafka's argparse4j tools do.</summary>
    internal Option(string name, string help) : this(name, name.Replace('-', '_').ToUpperInvariant(), help) { }

    /// <summary>Whether a command that Kafka lacks accepts an empty value.</summary>
    public bool MayBeEmpty { get; init; }

    public bool MayLackValue => Value is null || Value[0] == '[';

    /// <summary>Whether the default cluster can stand in for it.</summary>
    internal bool NamesServers { get; init; }

    // Only the syntax of ArgumentParser has the rest.
    internal char Letter { get; init; }

    internal bool IsRequired { get; init; }

    /// <summary>Options of one group exclude each other.</summary>
    internal string? ExclusiveGroup { get; init; }

    /// <summary>The option as error messages name it.</summary>
    internal string Label => Letter == '\0' ? $"--{Name}" : $"--{Name}/-{Letter}";

    internal string Synopsis
    {
        get
        {
            string text = Value is null ? $"--{Name}" : $"--{Name} {Value}";
            return IsRequired || ExclusiveGroup is not null ? text : $"[{text}]";
        }
    }

    /// <summary>The option as it is in this run: only a tool that is called by Apache Kafka's name requires servers.</summary>
    internal Option In(ToolContext context) => NamesServers && !context.RequiresServer ? WithDefaultCluster() : this;

    internal Option WithDefaultCluster() => this with
    {
        IsRequired = false,
        Help = $"Where to connect. By default as --command-config or {ClusterConnection.Variable} says, else to this machine's node, "
            + "else to localhost:9092.",
    };
}
