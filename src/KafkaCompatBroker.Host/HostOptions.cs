namespace KafkaCompatBroker.Host;

internal enum HostVerb
{
    Start,
    Stop,
    Check,
    Scrub,
    Storage,
    Tier,
    Version,
    Help,
}

/// <summary>The parsed command line.</summary>
internal sealed record HostOptions(
    HostVerb Verb,
    string? PropertiesFile,
    IReadOnlyList<KeyValuePair<string, string>> Overrides,
    bool AutoFormat,
    IReadOnlyList<string> Arguments)
{
    /// <summary>Where the data is if the properties choose no directory; null for Kafka's default.</summary>
    public string? DefaultLogDirectory { get; private init; }

    /// <exception cref="UsageException">The arguments are invalid; the message names the invalid one.</exception>
    public static HostOptions Parse(string[] arguments) => arguments switch
    {
        [] => new(HostVerb.Start, null, [], AutoFormat: true, []),
        ["start" or "check" or "scrub", "--help" or "-h"] => new(HostVerb.Help, null, [], AutoFormat: false, []),
        ["start", .. var rest] => ParseStart(rest),
        ["stop"] when OperatingSystem.IsWindows() => new(HostVerb.Stop, null, [], AutoFormat: false, []),
        ["stop", ..] when OperatingSystem.IsWindows() => throw new UsageException("stop takes no arguments; it stops every node"),
        ["check", .. var rest] => ParseStart(rest) with { Verb = HostVerb.Check },
        ["scrub", .. var rest] => new(HostVerb.Scrub, null, [], AutoFormat: false, rest),
        ["storage", .. var rest] => new(HostVerb.Storage, null, [], AutoFormat: false, rest),
        ["tier", .. var rest] => new(HostVerb.Tier, null, [], AutoFormat: false, rest),
        ["--version"] => new(HostVerb.Version, null, [], AutoFormat: false, []),
        ["--help" or "-h" or "help"] => new(HostVerb.Help, null, [], AutoFormat: false, []),
        [var first, ..] => throw new UsageException($"unknown command '{first}'; kafka-broker --help lists them"),
    };

    private static HostOptions ParseStart(string[] arguments)
    {
        string? file = null;
        var overrides = new List<KeyValuePair<string, string>>();
        var autoFormat = false;
        string? defaultLogDirectory = null;
        for (var i = 0; i < arguments.Length; i++)
        {
            var argument = arguments[i];
            if (argument == "--auto-format")
            {
                autoFormat = true;
            }
            else if (argument == "--default-log-dir" && i + 1 < arguments.Length && arguments[i + 1] is [not '-', ..])
            {
                defaultLogDirectory = arguments[++i];
            }
            else if (argument == "--override" && i + 1 < arguments.Length)
            {
                overrides.Add(ParseOverride(arguments[++i]));
            }
            else if (argument.StartsWith("--override=", StringComparison.Ordinal))
            {
                overrides.Add(ParseOverride(argument["--override=".Length..]));
            }
            else if (file is null && !argument.StartsWith('-'))
            {
                file = argument;
            }
            else
            {
                throw new UsageException(
                    $"unexpected argument '{argument}'; start takes [FILE] [--override property=value]... [--auto-format] "
                    + "[--default-log-dir DIRECTORY]");
            }
        }

        if (file is null && defaultLogDirectory is not null) throw new UsageException("--default-log-dir needs a properties file");
        return new(HostVerb.Start, file, overrides, autoFormat || file is null, []) { DefaultLogDirectory = defaultLogDirectory };
    }

    private static KeyValuePair<string, string> ParseOverride(string text)
    {
        var equals = text.IndexOf('=', StringComparison.Ordinal);
        return equals > 0
            ? new(text[..equals], text[(equals + 1)..])
            : throw new UsageException($"--override '{text}' is not property=value");
    }
}

/// <summary>The command line cannot be understood; the message is for the user.</summary>
internal sealed class UsageException(string message) : Exception(message);
