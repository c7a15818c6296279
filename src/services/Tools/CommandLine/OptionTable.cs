using System.Text;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>
/// The options of most tools: <c>--name value</c> or <c>--name=value</c> with one dash or two, in any order, repeatable, never abbreviated.
/// Arguments after <c>--</c> are not options.
/// </summary>
/// <param name="about">What the tool does.</param>
/// <param name="options">Its options, except --help and --version.</param>
internal sealed class OptionTable(string about, params Option[] options) : ICommandTable
{
    private const string EndOfOptions = "--";
    private const string VersionName = "version";
    private const int HelpColumn = 42;
    private const int Width = 120;

    // As with Apache Kafka, --name=false switches an option on. For these that would destroy what was meant to be kept.
    private static readonly string[] Destructive = ["execute", "force", "delete", "remove", "reject", "delete-all-internal-topics"];

    // Without one of these a command changes more than was meant, so they are refused where they would not count as options.
    private static readonly string[] Limiting =
    [
        "dry-run", "internal-topics", "input-topics", "intermediate-topics", "from-file", "allow-principal", "deny-principal", "allow-host",
        "deny-host", "operation", "throttle", "replica-alter-log-dirs-throttle", "preserve-throttles", "disallow-replication-factor-change",
        "release",
    ];

    private static readonly Option PrintVersion = new(VersionName, null, "Display Kafka version.");

    private readonly Option[] _options = [.. options.Union([Option.PrintHelp, PrintVersion])];

    /// <summary>The subcommand that has these options; empty for those of a tool.</summary>
    public string Subcommand { get; init; } = "";

    public CommandOutline Outline => new(_options);

    /// <summary>The same options for another command, in which some have another help.</summary>
    public OptionTable For(string otherAbout, params Option[] changed) =>
        new(otherAbout, [.. changed.UnionBy(_options, static option => option.Name)]);

    /// <exception cref="UsageException">The arguments are invalid, or --help is among them.</exception>
    /// <exception cref="VersionWantedException">--version was among them.</exception>
    public GivenOptions Parse(IReadOnlyList<string> words, bool helpsWithoutWords = true)
    {
        List<KeyValuePair<string, string?>> given = [];
        List<string> operands = [];
        int next = 0;
        while (next < words.Count && words[next] != EndOfOptions)
        {
            string word = words[next++];
            if (IsOption(word)) given.Add(ReadOption(word, words, ref next));
            else operands.Add(word);
        }

        if (words.Skip(next).FirstOrDefault(IsLimiting) is { } lost)
        {
            throw new UsageException(this, $"Option {NameOf(lost)} must come before {EndOfOptions}, which ends the options");
        }

        if ((words.Count == 0 && helpsWithoutWords) || given.Exists(static option => option.Key == Option.PrintHelp.Name))
        {
            throw new UsageException(this, about) { IsHelp = true };
        }

        if (given.Exists(static option => option.Key == VersionName)) throw new VersionWantedException();
        return new GivenOptions(this, given) { Operands = [.. operands, .. words.Skip(next + 1)] };
    }

    public string Help(ToolContext context)
    {
        StringBuilder text = new();
        text.Append("Option".PadRight(HelpColumn)).Append("Description\n").Append("------".PadRight(HelpColumn)).Append("-----------\n");
        foreach (Option option in _options.OrderBy(static option => option.Name, StringComparer.Ordinal))
        {
            string start = option.Value is null ? $"--{option.Name}"
                : option.MayLackValue ? $"--{option.Name} {option.Value}" : $"--{option.Name} <{option.Value}>";
            text.Append(WordWrap.After(start.PadRight(HelpColumn - 1), option.In(context).Help, HelpColumn, Width)).Append('\n');
        }

        return text.ToString();
    }

    private static bool IsOption(string word) => word is not ("" or "-" or "--") && word[0] == '-';

    private static string NameOf(string word) => word[(word[1] == '-' ? 2 : 1)..].Split('=')[0];

    private bool IsLimiting(string word) =>
        IsOption(word) && Limiting.Contains(NameOf(word)) && Array.Exists(_options, option => option.Name == NameOf(word));

    private KeyValuePair<string, string?> ReadOption(string word, IReadOnlyList<string> words, ref int next)
    {
        string name = NameOf(word);
        Option option = Array.Find(_options, known => known.Name == name) ?? throw Unknown(name);
        string? value = word.Split('=', 2).ElementAtOrDefault(1);
        string? following = words.ElementAtOrDefault(next);
        if (value is null && option.Value is not null && following is not null)
        {
            // An empty shell variable makes the next option look like the value.
            bool isValue = option.MayLackValue ? !IsOption(following) && following != EndOfOptions : !IsLimiting(following);
            if (isValue) value = words[next++];
        }

        if (value is null && !option.MayLackValue) throw new UsageException(this, $"Option {name} requires an argument");
        if (option.Value is null && Destructive.Contains(name) && (value is not (null or "true") || following == "false"))
        {
            throw new UsageException(this, $"Option {name} takes no argument");
        }

        return new(name, value);
    }

    private UsageException Unknown(string name) =>
        new(this, $"{name} is not a recognized option{Spelling.Hint(name, _options.Select(static option => option.Name), "--")}");
}
