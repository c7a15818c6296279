using System.Text.RegularExpressions;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>How systemd starts this machine's node, from the files of kafka-broker.service and its drop-ins.</summary>
internal sealed partial class ServiceUnit
{
    public const string Name = "kafka-broker";

    private const string SearchPath =
        "/etc/systemd/system:/run/systemd/system:/usr/local/lib/systemd/system:/usr/lib/systemd/system:/lib/systemd/system";

    private readonly ILookup<string, string> _settings;

    internal ServiceUnit(IEnumerable<string> files)
    {
        // A backslash at the end of a line is a space in a unit, and nothing in a file of variables.
        _settings = files.SelectMany(static file => Assignments(file, lineJoint: " "))
            .ToLookup(static pair => pair.Name, static pair => pair.Value);
        foreach (string[] pair in Values("Environment").SelectMany(ExpandedWords).Select(static word => word.Split('=', 2)))
        {
            Variables[pair[0]] = pair[^1];
        }

        foreach ((string name, string value) in VariableFiles.Where(File.Exists).SelectMany(static file => Assignments(file, "")))
        {
            // In these files only a quote at the start of a value is one.
            Variables[name] = value is ['"' or '\'', ..] ? string.Concat(Words(value)) : Escaped().Replace(value, "$1");
        }

        string[] command = [.. ExpandedWords(Values("ExecStart").LastOrDefault("")).SelectMany(Expand)];
        if (command is not [var program, "start", ['/', ..] file, .. var options])
        {
            throw new ToolFailure($"The ExecStart of {Name}.service is not 'PROGRAM start /FILE ...', as in the unit of a release.");
        }

        (Program, PropertiesFile, Options) = (program, file, options);
    }

    public string Program { get; }

    public string PropertiesFile { get; }

    /// <summary>The arguments after the file.</summary>
    public string[] Options { get; }

    public string? DefaultLogDirectory => Options.SkipWhile(static option => option != "--default-log-dir").ElementAtOrDefault(1);

    public Dictionary<string, string> Variables { get; } = [];

    public string[] VariableFiles => Values("EnvironmentFile").ToArray(static file => UnitSpecifiers.Expand(file.TrimStart('-')));

    public string? User => Values("User").TakeLast(1).Select(UnitSpecifiers.Expand).FirstOrDefault();

    public string? Group => Values("Group").TakeLast(1).Select(UnitSpecifiers.Expand).FirstOrDefault();

    /// <summary>Null if the unit is not installed. SYSTEMD_UNIT_PATH means what it means to systemd.</summary>
    public static ServiceUnit? Find(ToolContext context)
    {
        if (context.ReadNodeProperties is null || !OperatingSystem.IsLinux()) return null;
        string path = context.Environment["SYSTEMD_UNIT_PATH"] as string ?? ":";
        string[] units = (path.EndsWith(':') ? path + SearchPath : path).Split(':', StringSplitOptions.RemoveEmptyEntries)
            .ToArray(static directory => Path.Combine(directory, $"{Name}.service"));
        IEnumerable<string> dropIns = units.Select(static unit => $"{unit}.d").Where(Directory.Exists)
            .SelectMany(static directory => Directory.GetFiles(directory, "*.conf"))
            .DistinctBy(Path.GetFileName).OrderBy(Path.GetFileName, StringComparer.Ordinal);
        return Array.Find(units, File.Exists) is { } found ? new(dropIns.Prepend(found)) : null;
    }

    /// <summary>The properties with which the node would start, if wanted with another file in place of its own.</summary>
    public BrokerConfig ReadConfig(ToolContext context, string? file = null) =>
        BrokerConfig.From(context.ReadNodeProperties!([file ?? PropertiesFile, .. Options], Variables));

    private static IEnumerable<(string Name, string Value)> Assignments(string file, string lineJoint) =>
        from line in string.Join('\n', File.ReadLines(file).Where(static line => line.TrimStart() is not ['#' or ';', ..]))
            .Replace("\\\n", lineJoint, StringComparison.Ordinal).Split('\n')
        let parts = line.Split('=', 2, StringSplitOptions.TrimEntries)
        where parts.Length == 2
        select (parts[0], parts[1]);

    private static IEnumerable<string> Words(string text) =>
        Word().Matches(text).Select(static word => string.Concat(word.Groups["part"].Captures.Select(static part => part.Value)));

    private static IEnumerable<string> ExpandedWords(string text) => Words(text).Select(UnitSpecifiers.Expand);

    // An empty assignment resets a list.
    private IEnumerable<string> Values(string name) => _settings[name].Reverse().TakeWhile(static value => value.Length > 0).Reverse();

    private IEnumerable<string> Expand(string word) => word is ['$', not '{', ..] ? Words(Variables.GetValueOrDefault(word[1..], ""))
        : [Variable().Replace(word, match => Variables.GetValueOrDefault(match.Groups[1].Value, ""))];

    [GeneratedRegex("""(?:'(?<part>[^']*)'|"(?:\\(?<part>["\\$`])|(?<part>[^"]))*"|\\?(?<part>\S))+""")]
    private static partial Regex Word();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escaped();

    [GeneratedRegex(@"\$\{(\w+)\}")]
    private static partial Regex Variable();
}
