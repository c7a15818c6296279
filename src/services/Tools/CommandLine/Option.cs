namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>An option of a tool.</summary>
/// <param name="Name">Without dashes.</param>
/// <param name="Value">What follows it, for the help; in brackets when it may be left out; null when nothing follows.</param>
/// <param name="Help">What it is for.</param>
public sealed record Option(string Name, string? Value, string Help)
{
    public static readonly Option Server = new("bootstrap-server", "SERVERS", "REQUIRED: where to connect, as host:port,host:port.");
    public static readonly Option Config =
        new("command-config", "FILE", "Properties of the client, such as security.protocol.") { MayBeEmpty = true };

    public static readonly Option Property = new("command-property", "NAME=VALUE", "A property of the client, over those of the file.");
    public static readonly Option Json = new("json", null, "Prints one JSON object instead of text.");
    public static readonly Option PrintHelp = new("help", null, "Print usage information.");

    /// <summary>Whether a command that Kafka lacks accepts an empty value.</summary>
    public bool MayBeEmpty { get; init; }

    public bool MayLackValue => Value is null || Value[0] == '[';
}
