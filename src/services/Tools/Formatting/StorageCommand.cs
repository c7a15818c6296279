using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Formatting;

/// <summary>
/// The command line of bin/kafka-storage.sh: format, info, version-mapping, feature-dependencies, random-uuid, with Apache Kafka's options,
/// output and exit codes.
/// </summary>
/// <param name="error">Standard error.</param>
/// <param name="loadProperties">Reads a file in Java properties syntax.</param>
/// <param name="time">For the time stamps in files.</param>
public sealed class StorageCommand(
    TextWriter output, TextWriter error, Func<string, IReadOnlyDictionary<string, string>> loadProperties, TimeProvider time)
{
    private const string Program = "kafka-storage";

    private static readonly Option ConfigOption = new("config", "The properties file of the node.") { Letter = 'c', IsRequired = true };

    private static readonly Option[] FormatOptions =
    [
        ConfigOption,
        new("cluster-id", "The id of the cluster, the same on every node.") { Letter = 't', IsRequired = true },
        new("add-scram",
            "A SCRAM credential to begin with, such as SCRAM-SHA-512=[name=alice,password=secret]. May be repeated.") { Letter = 'S' },
        new("ignore-formatted", null, "Leave directories alone that are formatted already.") { Letter = 'g' },
        new("release-version",
            $"The release whose features the cluster begins with, from {ReleaseFeatures.LowestName} on; {ReleaseFeatures.HighestName} "
            + "unless given.") { Letter = 'r' },
        new("feature", "The level of one feature, as name=level. May be repeated.") { Letter = 'f' },
        new("standalone", null, "This controller is a quorum of its own, which others may join later.")
        {
            Letter = 's', ExclusiveGroup = "quorum",
        },
        new("no-initial-controllers", null, "This node joins a quorum that exists already.")
        {
            Letter = 'N', ExclusiveGroup = "quorum",
        },
        new("initial-controllers",
            "The quorum to begin with, as id@host:port:directory,... the same on every node.") { Letter = 'I', ExclusiveGroup = "quorum" },
    ];

    private static readonly Option[] MappingOptions =
        [new("release-version",
            $"The release to look up, from {ReleaseFeatures.LowestName} on; {ReleaseFeatures.HighestName} unless given.") { Letter = 'r' }];

    private static readonly Option[] DependencyOptions =
        [new("feature", "The level of a feature, as name=level. May be repeated.") { Letter = 'f', IsRequired = true }];

    private static readonly (string Verb, Option[] Options, string Help)[] Verbs =
    [
        ("info", [ConfigOption], "Shows the state of a node's log directories."),
        ("format", FormatOptions, "Prepares a node's log directories for its first start."),
        ("version-mapping", MappingOptions, "Shows the features of a release."),
        ("feature-dependencies", DependencyOptions, "Shows what a level of a feature needs."),
        ("random-uuid", [], "Prints a random id."),
    ];

    public static CommandOutline Outline => CommandOutline.Of([]) with
    {
        Subcommands = [.. Verbs.Select(static known => (known.Verb, CommandOutline.Of(known.Options)))],
    };

    /// <summary>Whether a mistake is answered with the usage, as by kafka-storage.sh. Otherwise the message points to --help.</summary>
    public bool ShowsUsage { get; init; } = true;

    /// <summary>Runs the command and returns its exit code.</summary>
    public int Run(IReadOnlyList<string> arguments)
    {
        if (arguments.Count == 0) return Refuse(ProgramUsage(), verb: null, "too few arguments");
        if (arguments[0] is "-h" or "--help")
        {
            PrintHelp();
            return 0;
        }
        var (verb, options, help) = Verbs.FirstOrDefault(known => known.Verb == arguments[0]);
        if (verb is null)
        {
            return Refuse(ProgramUsage(), verb: "", SubcommandTable.InvalidChoice(arguments[0], [.. Verbs.Select(known => known.Verb)]));
        }

        try
        {
            if (ArgumentParser.Parse([.. arguments.Skip(1)], options) is { } given) return Run(verb, given);
            PrintHelp(verb, options, help);
            return 0;
        }
        catch (UsageException failure)
        {
            return Refuse(VerbUsage(verb, options), verb, failure.Message);
        }
        catch (Exception failure) when (FormatFailure.IsExpected(failure))
        {
            error.WriteLine(failure is FileNotFoundException missing ? $"No such file: {missing.FileName}" : failure.Message);
            return 1;
        }
    }

    private int Run(string verb, GivenOptions given)
    {
        switch (verb)
        {
            case "info": return new InfoCommand(output).Run(Settings(given));
            case "format": ReadFormat(given).Run(Settings(given), output, time); break;
            case "version-mapping": FeatureCommands.PrintMapping(given.Value("release-version"), output); break;
            case "feature-dependencies": FeatureCommands.PrintDependencies(given.Values("feature"), output); break;
            default: output.WriteLine(RandomId.Next()); break;
        }
        return 0;
    }

    private static FormatCommand ReadFormat(GivenOptions given)
    {
        QuorumChoice quorum = new(given.Has("standalone"), given.Has("no-initial-controllers"), given.Value("initial-controllers"));
        return new(given.Value("cluster-id")!, quorum, given.Values("add-scram"), given.Has("ignore-formatted"))
        {
            ReleaseVersion = given.Value("release-version"),
            Features = given.Values("feature"),
        };
    }

    private NodeSettings Settings(GivenOptions given) => NodeSettings.From(loadProperties(given.Value("config")!));

    /// <param name="verb">The command whose help explains the mistake; null for a call without arguments.</param>
    private int Refuse(string usage, string? verb, string message)
    {
        bool showsUsage = ShowsUsage || verb is null;
        if (showsUsage) error.WriteLine(usage);
        error.WriteLine($"{Program}: error: {message}");
        if (!showsUsage) error.WriteLine(UsageException.HelpPointer($"storage {verb}"));
        return 1;
    }

    private static string ProgramUsage() => $"usage: {Program} [-h] {{{string.Join(',', Verbs.Select(verb => verb.Verb))}}} ...";

    private static string VerbUsage(string verb, Option[] options)
    {
        var words = options.Where(option => option.ExclusiveGroup is null).Select(option => option.Synopsis).Prepend("[-h]").ToList();
        var exclusive = options.Where(option => option.ExclusiveGroup is not null).Select(option => option.Synopsis);
        if (exclusive.Any()) words.Add($"[{string.Join(" | ", exclusive)}]");
        return $"usage: {Program} {verb} {string.Join(' ', words)}";
    }

    private void PrintHelp()
    {
        output.WriteLine(ProgramUsage());
        output.WriteLine("\n  -h, --help\n\ncommands:");
        foreach (var (verb, _, help) in Verbs) output.WriteLine($"    {verb,-22} {help}");
    }

    private void PrintHelp(string verb, Option[] options, string help)
    {
        output.WriteLine(VerbUsage(verb, options));
        output.WriteLine();
        output.WriteLine($"{help}\n\n  -h, --help");
        foreach (var option in options) output.WriteLine($"  --{option.Name + ", -" + option.Letter,-28} {option.Help}");
    }
}
