using System.Globalization;
using KafkaCompatBroker.Suite.Clients;
using KafkaCompatBroker.Suite.Scenarios;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Suite;

/// <summary>A target as the command line names it: a folder or an address.</summary>
internal sealed record TargetArgument(string Name, string? Folder, string? Address, string? CommandConfig = null);

/// <summary>The command line. tests/compatibility explains the options.</summary>
internal sealed record SuiteOptions
{
    public IReadOnlyList<TargetArgument> Targets { get; init; } = [];

    public bool RunsApis { get; init; } = true;

    public bool RunsClients { get; init; } = true;

    public string Filter { get; init; } = "";

    public string Prefix { get; init; } = "compatibility-";

    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    public string Output { get; init; } = Path.Combine(Folders.Repository, "artifacts", "compatibility");

    public string? Page { get; init; }

    public IEnumerable<Check> Checks => Catalog.Checks.Where(check => RunsApis && Selects(check.Name, check.Feature));

    public IEnumerable<ClientTest> ClientTests =>
        ClientTest.All.Where(test => RunsClients && Selects(test.Test, test.Feature, test.Client));

    /// <exception cref="SuiteException">The arguments are invalid.</exception>
    public static SuiteOptions Parse(IReadOnlyList<string> arguments)
    {
        SuiteOptions options = new();
        for (int index = 0; index < arguments.Count; index++)
        {
            string argument = arguments[index];
            options = !argument.StartsWith('-') ? options with { Targets = [.. options.Targets, ParseTarget(argument)] }
                : ++index < arguments.Count ? options.With(argument, arguments[index])
                : throw new SuiteException($"{argument} needs a value, or is not an option.");
        }

        return options.Targets.Count is 1 or 2 ? options : throw new SuiteException("Name one target or two.");
    }

    public bool Selects(params string[] texts) => texts.Any(text => text.Contains(Filter, StringComparison.OrdinalIgnoreCase));

    private static TargetArgument ParseTarget(string argument)
    {
        if (argument != "ours" && !Directory.Exists(argument))
        {
            return argument.Contains(':', StringComparison.Ordinal)
                ? new(argument, null, argument)
                : throw new SuiteException($"'{argument}' is neither 'ours', nor a folder, nor an address like localhost:9092.");
        }

        string folder = argument == "ours" ? Folders.Broker : Path.GetFullPath(argument);
        string libraries = Path.Combine(folder, "libs");
        string? server = Directory.Exists(libraries) ? Directory.GetFiles(libraries, "kafka_2.*.jar").FirstOrDefault() : null;
        string name = File.Exists(Path.Combine(folder, "kafka-broker")) ? "KafkaCompatBroker"
            : server is null ? argument : $"Apache Kafka {Path.GetFileNameWithoutExtension(server).Split('-', 2)[^1]}";
        return new(name, folder, null);
    }

    private SuiteOptions With(string option, string value) => option switch
    {
        "--command-config" when Targets is [.., { Address: not null } last] =>
            WithLastTarget(last with { CommandConfig = Path.GetFullPath(value) }),
        "--command-config" => throw new SuiteException("--command-config must follow an address."),
        "--name" when Targets is [.., var last] => WithLastTarget(last with { Name = value }),
        "--name" => throw new SuiteException("--name must follow a target."),
        "--only" when value is "apis" or "clients" => this with { RunsApis = value == "apis", RunsClients = value == "clients" },
        "--only" => throw new SuiteException("--only takes apis or clients."),
        "--filter" => this with { Filter = value },
        "--prefix" when value.Length <= 100 && value.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.') =>
            this with { Prefix = value },
        "--prefix" => throw new SuiteException("--prefix takes up to 100 letters, digits, dots, hyphens and underscores."),
        "--timeout" when ushort.TryParse(value, CultureInfo.InvariantCulture, out ushort seconds) && seconds > 0 =>
            this with { Timeout = TimeSpan.FromSeconds(seconds) },
        "--timeout" => throw new SuiteException("--timeout takes a positive number of seconds."),
        "--output" => this with { Output = Path.GetFullPath(value) },
        "--page" => this with { Page = value },
        _ => throw new SuiteException($"{option} is not an option; --help lists them."),
    };

    private SuiteOptions WithLastTarget(TargetArgument last) => this with { Targets = [.. Targets.SkipLast(1), last] };
}
