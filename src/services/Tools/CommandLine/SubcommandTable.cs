using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>One command of a tool that has several.</summary>
internal sealed record Subcommand(string Name, string Help, Option[] Options, Func<ToolContext, GivenOptions, int> Run);

/// <summary>
/// The command line of tools with subcommands: <c>tool [options] command [options]</c>. Shared options may precede or follow the
/// subcommand.
/// </summary>
/// <param name="program">The name in messages.</param>
/// <param name="shared">Options of all commands.</param>
internal sealed class SubcommandTable(string program, Option[] shared, params Subcommand[] commands) : ICommandTable
{
    /// <summary>The exit code of --help. Scripts depend on it, and it differs between tools.</summary>
    public int HelpExitCode { get; init; }

    public CommandOutline Outline => CommandOutline.Of(shared) with
    {
        Subcommands = [.. commands.Select(command => (command.Name, CommandOutline.Of([.. command.Options, .. shared])))],
    };

    public static string InvalidChoice(string word, string[] names) =>
        $"invalid choice: '{word}' (choose from {string.Join(", ", names.Select(static name => $"'{name}'"))}){Spelling.Hint(word, names)}";

    /// <param name="others">Commands of the same tool that another table parses. A mistyped command may mean one of them.</param>
    public int Run(ToolContext context, string[] words, params string[] others)
    {
        int at = FindCommand(words);
        if (at < 0)
        {
            return words.Any(static word => word is "-h" or "--help") ? PrintHelp(context) : Refuse(context, words, "too few arguments");
        }

        if (Array.Find(commands, subcommand => subcommand.Name == words[at]) is not { } command)
        {
            return Refuse(context, words, InvalidChoice(words[at], [.. commands.Select(static subcommand => subcommand.Name), .. others]));
        }

        ArgumentTable table = new($"{program} {command.Name}", command.Help, [.. command.Options, .. shared])
        {
            HelpsWithoutWords = false,
            HelpExitCode = HelpExitCode,
        };
        return table.Run(context, [.. words[..at], .. words[(at + 1)..]], command.Run);
    }

    /// <summary>The first word that is neither an option nor the value of one; -1 when there is none.</summary>
    private int FindCommand(string[] words)
    {
        for (int i = 0; i < words.Length; i++)
        {
            string word = words[i];
            if (!word.StartsWith('-')) return i;
            // Every option is assumed to take a value here, so that a mistyped one is reported as an unknown option.
            bool isBeforeCommand = i + 1 < words.Length && Array.Exists(commands, subcommand => subcommand.Name == words[i + 1]);
            if (!word.Contains('=', StringComparison.Ordinal) && !isBeforeCommand && word is not ("-h" or "--help")) i++;
        }

        return -1;
    }

    private int Refuse(ToolContext context, string[] words, string problem)
    {
        string message = $"{program}: error: {problem}";
        if (!context.RequiresServer && words is not []) throw new UsageException(message) { Subcommand = "" };
        context.Error.WriteLine(Usage(context));
        context.Error.WriteLine(message);
        return 1;
    }

    private string Usage(ToolContext context) =>
        $"usage: {program} [-h] {string.Join(' ', shared.Select(option => option.In(context).Synopsis))} COMMAND ...";

    private int PrintHelp(ToolContext context)
    {
        context.Out.WriteLine($"{Usage(context)}\n\n  -h, --help");
        foreach (Option option in shared) context.Out.WriteLine($"  --{option.Name,-28} {option.In(context).Help}");
        context.Out.WriteLine("\ncommands:");
        foreach (Subcommand command in commands) context.Out.WriteLine($"    {command.Name,-28} {command.Help}");
        return HelpExitCode;
    }
}
