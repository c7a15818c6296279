using System.Text;

namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>
/// The options of most tools: <c>--name value</c> or <c>--name=value</c> with one dash or two, in any order, again and again, never
/// shortened.
/// </summary>
/// <param name="about">What the tool does.</param>
/// <param name="options">Its options but for --help and --version.</param>
internal sealed class OptionTable(string about, params Option[] options)
{
    private const string HelpName = "help";
    private const string VersionName = "version";
    private const int HelpColumn = 42;
    private const int Width = 120;

    // As with Apache Kafka, --name=false switches an option on. For these that would destroy what was meant to be kept.
    private static readonly string[] Drastic = ["execute", "force", "delete", "remove", "reject", "delete-all-internal-topics"];

    private readonly Option[] _options =
        [.. options, new(HelpName, null, "Print usage information."), new(VersionName, null, "Display Kafka version.")];

    /// <exception cref="UsageException">The words make no sense, or ask for help.</exception>
    /// <exception cref="VersionWantedException">--version was among them.</exception>
    public GivenOptions Parse(IReadOnlyList<string> words)
    {
        List<KeyValuePair<string, string?>> given = [];
        for (int i = 0; i < words.Count; i++)
        {
            string word = words[i];
            if (!IsOption(word)) continue;
            int equals = word.IndexOf('=', StringComparison.Ordinal);
            string name = (equals < 0 ? word : word[..equals]).TrimStart('-');
            Option option = Array.Find(_options, one => one.Name == name) ?? throw Unknown(name);
            string? value = equals < 0 ? null : word[(equals + 1)..];
            if (value is null && option.Value is not null && i + 1 < words.Count && (!option.MayLackValue || !IsOption(words[i + 1])))
                value = words[++i];
            if (value is null && !option.MayLackValue) throw new UsageException(this, $"Option {name} requires an argument");
            if (value is not null && option.Value is null && value != "true" && Drastic.Contains(name))
                throw new UsageException(this, $"Option {name} takes no argument");
            given.Add(new(name, value));
        }

        if (words.Count == 0 || given.Exists(static one => one.Key == HelpName)) throw new UsageException(this, about);
        if (given.Exists(static one => one.Key == VersionName)) throw new VersionWantedException();
        return new GivenOptions(this, given);
    }

    public string Help()
    {
        StringBuilder text = new();
        text.Append("Option".PadRight(HelpColumn)).Append("Description\n").Append("------".PadRight(HelpColumn)).Append("-----------\n");
        foreach (Option option in _options.OrderBy(static one => one.Name, StringComparer.Ordinal))
        {
            string start = option.Value is null ? $"--{option.Name}"
                : option.MayLackValue ? $"--{option.Name} {option.Value}" : $"--{option.Name} <{option.Value}>";
            text.Append(start.PadRight(HelpColumn - 1)).Append(' ');
            int column = Math.Max(HelpColumn, start.Length + 1);
            foreach (string word in option.Help.Split(' '))
            {
                if (column + word.Length > Width)
                {
                    text.Append('\n').Append(' ', HelpColumn);
                    column = HelpColumn;
                }

                text.Append(word).Append(' ');
                column += word.Length + 1;
            }

            text.Length--;
            text.Append('\n');
        }

        return text.ToString();
    }

    private static bool IsOption(string word) => word is not ("" or "-" or "--") && word[0] == '-';

    private UsageException Unknown(string name)
    {
        string? near = Spelling.Nearest(name, _options.Select(static one => one.Name));
        return new UsageException(this, $"{name} is not a recognized option{(near is null ? "" : $"; did you mean --{near}?")}");
    }
}
