namespace KafkaCompatBroker.Tools.Tests;

/// <summary>What follows the message about a wrong command line.</summary>
public sealed class UsageTests
{
    public static TheoryData<string> Tools => [.. Toolbox.Entries.Select(static entry => entry.Name)];

    [Theory]
    [MemberData(nameof(Tools))]
    public async Task A_wrong_option_gets_a_pointer_in_place_of_the_options(string tool)
    {
        CommandResult result = await ShortCommand.RunAsync($"{tool} --wrong-option");

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Equal([$"For the options, run: kafka-broker {tool} --help"], result.ErrorLines()[1..]);
    }

    [Theory]
    [InlineData("nodes drain 1 --wrong", "nodes drain")]
    [InlineData("features upgrade --wrong", "features upgrade")]
    [InlineData("cluster unregister", "cluster unregister")]
    [InlineData("topics --list --delete", "topics")]
    public async Task The_pointer_names_the_command_that_was_meant(string line, string command) =>
        Assert.Equal([$"For the options, run: kafka-broker {command} --help"], (await ShortCommand.RunAsync(line)).ErrorLines()[1..]);

    [Theory]
    [InlineData("topics")]
    [InlineData("topics --list --help")]
    [InlineData("consume")]
    [InlineData("nodes drain --help")]
    public async Task Help_and_a_bare_call_list_the_options(string line) =>
        Assert.Contains("\n--bootstrap-server <", (await ShortCommand.RunAsync(line)).Errors);

    [Theory]
    [InlineData("topics --wrong", "\n--bootstrap-server <")]
    [InlineData("features upgrade --wrong", "usage: ")]
    [InlineData("features wrong", "usage: ")]
    public async Task Under_Kafkas_name_a_mistake_gets_the_usage(string line, string usage) =>
        Assert.Contains(usage, (await ToolRun.ToEndAsync(line)).Errors);

    // An address without a port ends the tool before it connects.
    [Theory]
    [InlineData("topics --describe orders")]
    [InlineData("topics --delete orders")]
    [InlineData("topics --describe orders --bootstrap-server portless")]
    [InlineData("get-offsets orders")]
    public async Task A_bare_topic_gets_its_option_suggested(string line) =>
        Assert.EndsWith("To name a topic, give --topic orders", (await ShortCommand.RunAsync(line)).ErrorLines()[0]);
}
