using System.Collections;
using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Tools;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Formatting;
using KafkaCompatBroker.Tools.Tiering;

namespace KafkaCompatBroker.Host.Tests;

/// <summary>Help, completion and the reference have every command that a parser accepts.</summary>
public sealed class CommandReferenceTests
{
    private static readonly CommandOutline Program = HostCommand.ProgramOutline;

    private static IEnumerable<string[]> Commands =>
        from command in Program.Subcommands
        from words in command.Outline.Subcommands.Select(sub => new[] { command.Name, sub.Name }).Prepend([command.Name])
        select words;

    [Fact]
    public void The_reference_has_the_help_of_every_command_that_Kafka_lacks()
    {
        HashSet<string> own = [.. from entry in HostCommand.Entries where entry.Summary is not null select entry.Name];
        (string Command, string Help)[] helps =
        [
            .. from words in Commands
               where own.Contains(words[0])
               let help = HelpOf(words)
               where !help.StartsWith("usage: kafka-", StringComparison.Ordinal)
               select (string.Join(' ', words), help),
        ];
        string expected = CommandPage.Of(Usage.Text, helps);

        Assert.Equal(expected, GeneratedPage.Current("commands.md", expected));
    }

    [Fact]
    public void The_main_help_names_every_command_and_its_own_subcommands_on_one_screen()
    {
        string[] rows = Regex.Split(Usage.Text, @"\n(?=  kafka-broker |Apache)")[2..];

        Assert.InRange(Usage.Text.Split('\n').Length, 5, 24);
        Assert.All(HostCommand.Entries, entry =>
        {
            string row = entry.Summary is null ? rows[^1]
                : Assert.Single(rows, row => Regex.IsMatch(row, $@"^  kafka-broker (\S+ \| )*{entry.Name} "));
            string[] expected = [entry.Name, .. entry.Summary is null ? [] : entry.Outline().Subcommands.Select(static sub => sub.Name)];
            Assert.Empty(expected.Except(row.Split(' ', '\n')));
        });
    }

    [Fact]
    public void Every_table_of_a_parser_is_reached_from_the_command_line()
    {
        const BindingFlags Static = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        Type table = typeof(Toolbox).Assembly.GetType("KafkaCompatBroker.Tools.CommandLine.ICommandTable")!;
        CommandOutline[] outlines =
        [
            .. from type in typeof(Toolbox).Assembly.GetTypes()
               from field in type.GetFields(Static)
               where table.IsAssignableFrom(field.FieldType)
               select (CommandOutline)table.GetProperty("Outline")!.GetValue(field.GetValue(null))!,
        ];

        Assert.NotEmpty(outlines);
        Assert.All(outlines, outline => Assert.Contains(Program.Subcommands, each => !Words(outline).Except(Words(each.Outline)).Any()));

        static IEnumerable<string> Words(CommandOutline outline) =>
            outline.Options.Select(static option => option.Name + option.Help).Concat(outline.Subcommands.Select(static sub => sub.Name));
    }

    [Fact]
    public void Every_script_of_a_tool_is_a_command() => Assert.All(
        Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "bin"), "kafka-*.sh")
            .Select(static path => Path.GetFileNameWithoutExtension(path)["kafka-".Length..])
            .Except(["run-class", "server-start", "server-stop"]).DefaultIfEmpty("no script was found"),
        name => Assert.Contains(name, TabCompletion.Choices(Program, [], "")));

    [Fact]
    public void A_build_leaves_no_earlier_version_of_the_script_that_the_tools_share() => Assert.Single(
        Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "bin"), "kafka-*").Select(File.ReadAllText)
            .Where(static text => text.Contains("# The tool of this name", StringComparison.Ordinal)).Distinct());

    [Fact]
    public void A_build_copies_the_scripts_only_to_bin() => Assert.Equal(
        [Path.Combine(AppContext.BaseDirectory, "bin", "kafka-topics.sh")],
        Directory.GetFiles(AppContext.BaseDirectory, "kafka-topics.sh", SearchOption.AllDirectories));

    [Fact]
    public void Completion_offers_every_command_and_exactly_the_options_of_its_help() => Assert.All(Commands, words =>
    {
        Assert.Contains(words[^1], TabCompletion.Choices(Program, words[..^1], words[^1][..2]));
        string help = HelpOf(words);
        IEnumerable<string> options = Regex.Matches(help, @"(?m)^ {0,2}(--\w[\w.-]*)").Select(static match => match.Groups[1].Value);
        Assert.Equal(
            options.Except(["--help", "--version"]).Order(StringComparer.Ordinal),
            TabCompletion.Choices(Program, words, "--").Except(["--help", "--version"]));
        Assert.All(
            Regex.Matches(help, $@"(?m)^(?:kafka-broker {words[0]} |    )([a-z][\w-]*) ").Where(_ => words is [_]),
            match => Assert.Contains(match.Groups[1].Value, TabCompletion.Choices(Program, words, "")));
    });

    [Theory]
    [InlineData("cluster l", "list-endpoints local")]
    [InlineData("cluster --dir local i", "init")]
    [InlineData("cluster init host --di", "--dir")]
    [InlineData("nodes --bootstrap-server a:1 dr", "drain")]
    [InlineData("nodes drain ", "")]
    [InlineData("backup --to ", "")]
    [InlineData("start server.properties --a", "--auto-format")]
    [InlineData("consume orders --to", "--to-end --topic")]
    [InlineData("absent --", "")]
    [InlineData("--v", "--version")]
    public void Completion_tells_commands_from_values(string line, string choices) =>
        Assert.Equal(choices, string.Join(' ', TabCompletion.Choices(Program, line.Split(' ')[..^1], line.Split(' ')[^1])));

    private static string HelpOf(string[] words)
    {
        string[] arguments = [.. words[1..], "--help"];
        using MemoryStream output = new();
        using (ToolContext context = new(Stream.Null, output, output, new Hashtable()))
        {
            if (Toolbox.Run(words[0], arguments, () => context) is null)
            {
                HostOptions options = HostOptions.Parse([words[0], .. arguments]);
                if (options is { Verb: HostVerb.Help, Arguments: [var name] }) return Usage.Of(HostCommand.Find(name)!);
                _ = options.Verb == HostVerb.Tier
                    ? new TierCommand(file => RemoteStores.Open(file, context.Environment)).Run(arguments, context)
                    : new StorageCommand(context.Out, context.Error, _ => new Dictionary<string, string>(), context.Time).Run(arguments);
            }
        }

        return Encoding.UTF8.GetString(output.ToArray());
    }
}
