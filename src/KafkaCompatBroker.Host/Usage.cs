using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Host;

/// <summary>What --help prints, and the answer to an unknown command. Both are made from the tables of the parsers.</summary>
internal static class Usage
{
    private const int Width = 132;
    private const int Column = 24;
    private const int OptionColumn = 33;

    // Only Windows has the command, because it has no SIGTERM.
    private const string HowToStop = "unknown command 'stop'; to stop a node, press Ctrl-C or send it SIGTERM. "
        + "For the systemd service, run systemctl stop kafka-broker; for the local cluster, kafka-broker cluster local --stop";

    public static string Text => string.Join(
        '\n',
        [
            "kafka-broker: a broker for Apache Kafka's clients and tools. COMMAND --help explains a command; --version shows the release.",
            Row("", "runs one node on localhost:9092 (clients) and localhost:9093 (controller), with its data in ./data"),
            .. from entry in HostCommand.Entries
               where entry.Summary is not null
               group entry by entry.Summary into alike
               select Row(string.Join(" | ", alike.Select(static entry => entry.Name)), alike.Key + SubcommandsOf(alike.First())),
            Wrap(
                "Apache Kafka's tools are commands too:",
                string.Join(' ', from entry in HostCommand.Entries where entry.Summary is null select entry.Name), indent: 2),
        ]);

    public static string Of(HostCommand command) => string.Join(
        '\n',
        [
            $"{$"kafka-broker {command.Name} {command.Operands}".TrimEnd()}  {command.Summary}",
            command.Details,
            .. from option in command.Options
               select Wrap($"  --{option.Name} {option.Value}".PadRight(OptionColumn - 1), option.Help, OptionColumn),
        ]);

    public static string UnknownCommand(string word) => word == "stop" ? HowToStop
        : $"unknown command '{word}'; {(Meant(word) is { } meant ? $"did you mean {meant}? " : "")}kafka-broker --help lists them";

    private static string? Meant(string word)
    {
        CommandOutline program = HostCommand.ProgramOutline;
        if (word.StartsWith('-'))
        {
            string name = word.TrimStart('-').Split('=')[0];
            return Spelling.Nearest(name, program.Options.Select(static option => option.Name)) is { } own ? $"--{own}"
                : Spelling.Nearest(name, HostCommand.Find("start")!.Options.Select(static option => option.Name)) is { } ofStart
                ? $"start --{ofStart}" : null;
        }

        // Alone, this word means a node and not a mirror.
        if (word == "run") return "start";
        string[] parents =
            [.. from command in program.Subcommands where command.Outline.Subcommands.Any(sub => sub.Name == word) select command.Name];
        string tool = word.Replace("kafka-", "", StringComparison.Ordinal).Replace(".sh", "", StringComparison.Ordinal);
        return parents is [var parent] ? $"{parent} {word}"
            : Spelling.Nearest(tool, program.Subcommands.Select(static command => command.Name).Append("help"));
    }

    private static string SubcommandsOf(CommandEntry entry) => entry.Outline().Subcommands is { Count: > 0 } commands
        ? $". Commands: {string.Join(' ', commands.Select(static command => command.Name))}" : "";

    private static string Row(string names, string text) => Wrap($"  kafka-broker {names} ".PadRight(Column - 1), text, Column);

    private static string Wrap(string start, string text, int indent) => WordWrap.After(start, text, indent, Width);
}
