using System.Reflection;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Tiering;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>Every option of every command that Kafka lacks.</summary>
public sealed class OwnCommandLineTests
{
    private static readonly CommandGroup[] Groups =
    [
        .. from type in typeof(Toolbox).Assembly.GetTypes()
           from property in type.GetProperties(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
           where property.PropertyType == typeof(CommandGroup)
           select (CommandGroup)property.GetValue(null)!,
        new TierCommand(_ => throw new InvalidOperationException("Parsing opens no store.")).Commands,
    ];

    [Fact]
    public void An_empty_variable_for_the_client_file_means_no_file() =>
        ForEach(option => option.Name == "command-config", "COMMAND --NAME ", (name, parse) => Assert.Equal("", parse().Value(name)));

    [Fact]
    public async Task The_doctor_without_servers_cannot_examine_the_cluster() =>
        Assert.Equal(3, (await ToolRun.ToEndAsync("doctor --bootstrap-server=")).ExitCode);

    [Theory]
    [InlineData("restore --stray --topics orders --discard-restored=false")]
    [InlineData("restore --from missing --accept-loss=false")]
    [InlineData("nodes decommission 1 --accept-unavoidable=false")]
    public async Task A_command_with_a_flag_that_is_false_does_not_run(string line)
    {
        CommandResult result = await ToolRun.ToEndAsync($"{line} --command-config missing");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("takes no argument", result.Errors);
    }

    [Theory]
    [InlineData("COMMAND --NAME=false")]
    [InlineData("COMMAND -NAME=False")]
    [InlineData("COMMAND --NAME=0")]
    [InlineData("COMMAND --NAME=")]
    [InlineData("COMMAND --NAME --NAME=no")]
    [InlineData("--NAME=false COMMAND")]
    [InlineData("COMMAND --NAME false")]
    public void No_flag_is_set_by_saying_no(string line) => ForEach(option => option.Value is null, line, (name, parse) =>
        Assert.Equal($"Option {name} takes no argument", Assert.Throws<UsageException>(parse).Message));

    [Theory]
    [InlineData("COMMAND --NAME")]
    [InlineData("COMMAND -NAME")]
    [InlineData("COMMAND --NAME=true")]
    [InlineData("COMMAND --NAME=True")]
    [InlineData("COMMAND --NAME=1 --")]
    [InlineData("--NAME COMMAND")]
    public void Every_flag_is_set_by_its_released_spellings(string line) =>
        ForEach(option => option.Value is null, line, (name, parse) => Assert.True(parse().Has(name)));

    [Theory]
    [InlineData("COMMAND --NAME a=b", "a=b")]
    [InlineData("COMMAND --NAME=true", "true")]
    [InlineData("COMMAND --NAME=--a", "--a")]
    [InlineData("COMMAND -NAME -1", "-1")]
    [InlineData("--NAME verify COMMAND", "verify")]
    public void Every_option_gets_its_value(string line, string value) =>
        ForEach(option => option.Value is not null, line, (name, parse) => Assert.Equal(value, parse().Value(name)));

    [Theory]
    [InlineData("COMMAND --NAME")]
    [InlineData("COMMAND --NAME ")]
    [InlineData("COMMAND --NAME --NAME=a")]
    public void A_missing_value_is_refused(string line) => ForEach(option => option is { Value: not null, MayBeEmpty: false }, line,
        (name, parse) => Assert.Equal($"Option {name} requires an argument", Assert.Throws<UsageException>(parse).Message));

    [Theory]
    [InlineData("restore --stray -- --skip-groups", "Unexpected argument: --skip-groups")]
    [InlineData("backup lst", "Unexpected argument: lst")]
    [InlineData("mirror start", "Unknown command start")]
    [InlineData("nodes drain", "Expected: kafka-broker nodes drain ID")]
    [InlineData("nodes drain one", "Expected the id of a node")]
    [InlineData("nodes drain 1 --until-restart", "until-restart is not a recognized option")]
    public async Task No_word_is_ignored(string line, string message) =>
        Assert.StartsWith(message, (await ToolRun.ToEndAsync(line.Insert(line.IndexOf(' '), " --command-config missing"))).Errors);

    [Theory]
    [InlineData("backup lst --from store", "list")]
    [InlineData("nodes drian 1", "drain")]
    [InlineData("mirror rnu", "run")]
    [InlineData("cluster lcoal", "local")]
    [InlineData("cluster --dir here inti", "init")]
    [InlineData("cluster clusterid", "cluster-id")]
    [InlineData("backup --too store", "--to")]
    public async Task A_mistyped_word_gets_a_suggestion(string line, string meant)
    {
        CommandResult result = await ToolRun.ToEndAsync(line);

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains($"; did you mean {meant}?\n", result.Errors);
    }

    [Theory]
    [InlineData("restore --deleted --topics orders --json", "can't be used with")]
    [InlineData("restore --from store --json", "can't be used with")]
    [InlineData("balance --json", "dry-run")]
    [InlineData("cluster --stop local --override a=b", "can't be used with")]
    [InlineData("cluster local --node-id 1", "[stop]")]
    [InlineData("cluster local --stop --node-id 4", "one of 1, 2, 3")]
    [InlineData("cluster local --stop --dir absent", "has no local cluster")]
    [InlineData("cluster local --override node.id=7", "--override node.id: ")]
    [InlineData("cluster local --override #a=b", "is not property=value")]
    public async Task Options_that_cannot_be_obeyed_are_refused(string line, string message) =>
        Assert.Contains(message, (await ToolRun.ToEndAsync(line)).Errors.Split('\n')[0]);

    private static void ForEach(Func<Option, bool> isChosen, string line, Action<string, Func<GivenOptions>> check)
    {
        var cases =
            from commands in Groups
            from command in commands.Commands
            from option in command.Options.Where(isChosen)
            let words = line.Replace("NAME", option.Name).Split(' ')
                .SelectMany(word => word == "COMMAND" ? command.Synopsis.Split(' ', StringSplitOptions.RemoveEmptyEntries) : [word])
            select (Group: commands, option.Name, Words: words.ToArray());
        Assert.NotEmpty(cases);
        Assert.All(cases, each => check(each.Name, () => each.Group.Parse(each.Words).Given));
    }
}
