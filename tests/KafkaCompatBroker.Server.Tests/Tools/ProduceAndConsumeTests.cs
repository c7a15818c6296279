namespace KafkaCompatBroker.Tools.Tests;

/// <summary>The short spellings of the console tools.</summary>
[Collection(nameof(ToolCluster))]
public sealed class ProduceAndConsumeTests(ToolCluster cluster)
{
    private const string Latest = "--command-property auto.offset.reset=latest";

    [Theory]
    [InlineData("consume TOPIC", "first")]
    [InlineData("consume --topic TOPIC", "first")]
    [InlineData("consume --include TOPIC", "first")]
    [InlineData("consume --partition 0 TOPIC", "first")]
    [InlineData("consume --from-beginning TOPIC --group TOPIC", "first")]
    [InlineData($"consume TOPIC --offset earliest {Latest}", "first")]
    [InlineData("consume TOPIC --partition 0 --offset 1", "second")]
    [InlineData("consume TOPIC --offset latest", "new")]
    [InlineData("consume TOPIC --offset latest --partition 0", "new")]
    [InlineData("consume TOPIC --group TOPIC", "new")]
    [InlineData("consume TOPIC --command-property group.id=TOPIC", "new")]
    [InlineData($"consume TOPIC {Latest}", "new")]
    [InlineData($"consume TOPIC --partition 0 {Latest}", "new")]
    [InlineData("console-consumer --topic TOPIC", "new")]
    [InlineData("console-consumer --topic TOPIC --partition 0 --command-property auto.offset.reset=earliest", "new")]
    public async Task Only_consume_starts_at_the_beginning_unless_told_otherwise(string line, string expected)
    {
        string topic = await cluster.NewTopicAsync("first\nsecond\n");

        Task<string> read = cluster.RunAsync($"{line.Replace("TOPIC", topic, StringComparison.Ordinal)} --max-messages 1");
        await UntilAsync(() => cluster.RunAsync($"produce {topic}", "new\n"), _ => read.IsCompleted);

        Assert.Equal($"{expected}\n", await read);
    }

    [Fact]
    public async Task They_take_the_options_of_the_console_tools()
    {
        string topic = await cluster.NewTopicAsync();

        await cluster.RunAsync($"produce --reader-property parse.key=true {topic} --sync", "key\tvalue\n");

        Assert.Equal("key\n", await cluster.RunAsync(
            $"consume {topic} --max-messages 1 --formatter-property print.key=true --formatter-property print.value=false"));
    }

    [Theory]
    [InlineData("produce", "Expected: kafka-broker produce TOPIC")]
    [InlineData("produce a hello", "Unexpected argument: hello")]
    [InlineData("consume a --topic b", "Unexpected argument: a")]
    [InlineData("consume a --offset 5", "The partition is required")]
    [InlineData("consume a --offset last", "Valid values are")]
    [InlineData("consume a --offset latest --from-beginning", "cannot be specified together")]
    [InlineData("consume a --offset latest --group g", "--reset-offsets")]
    [InlineData("consume a --last 1 --group g", "\"[last]\" can't be used with option \"[group]")]
    [InlineData("consume a --last 1 --command-property group.id=g", "--last cannot be used with group.id")]
    [InlineData("consume a --last 1 --offset latest", "\"[last]\" can't be used with option \"[offset]")]
    [InlineData("consume a --last 1 --from-beginning", "\"[last]\" can't be used with option \"[from-beginning]")]
    [InlineData("consume a --to-end --command-property auto.offset.reset=latest", "--to-end would skip the records")]
    [InlineData("consume a --to-end --group g --command-property auto.offset.reset=latest", "--to-end would skip the records")]
    [InlineData("consume a --last -1", "--last must not be negative")]
    [InlineData("consume a --to-end=false", "to-end takes no argument")]
    [InlineData("consume a --json --formatter b", "\"[json]\" can't be used with option \"[formatter]")]
    [InlineData("consume a --json --formatter-property print.key=true", "--json cannot be used with the formatter property print.key")]
    [InlineData("consume a --json --formatter-property basic.auth.user.info=a:b", "schema.registry.url is missing")]
    [InlineData("consume a --since 1h --group g", "\"[since]\" can't be used with option \"[group]")]
    [InlineData("consume a --since 1h --command-property group.id=g", "--since cannot be used with group.id")]
    [InlineData("consume a --since 1h --offset latest", "\"[since]\" can't be used with option \"[offset]")]
    [InlineData("consume a --since 1h --last 1", "\"[since]\" can't be used with option \"[last]")]
    [InlineData("consume a --since 5m", "Write 5min")]
    [InlineData("consume a --until 20270109000000", "--until 20270109000000: write a time")]
    [InlineData("consume a --since 202701090000", "--since 202701090000: write a time")]
    [InlineData("consume a --since 1767225600", "--since 1767225600: write a time")]
    [InlineData("consume a --until yesterday", "--until yesterday: write a time")]
    [InlineData("consume a --since 1h --until 2h", "--since is later than --until")]
    [InlineData("produce a --key k --tombstone=false", "tombstone takes no argument")]
    [InlineData("produce a --key \uFFFD --tombstone", "--key must be UTF-8")]
    [InlineData("produce a --tombstone", "Missing required argument \"[key]")]
    [InlineData("produce a --key k --tombstone --file f", "\"[tombstone]\" can't be used with option \"[file]")]
    [InlineData("produce a --key k --json", "\"[json]\" can't be used with option \"[key]")]
    [InlineData("produce a --json --reader-property parse.key=true", "cannot be used with the reader property parse.key")]
    [InlineData("produce a --key k --reader-property parse.key=true", "--key cannot be used with parse.key")]
    [InlineData("produce a --partition same", "--partition same needs --json")]
    [InlineData("produce a --partition -1", "must not be negative")]
    [InlineData("produce a --file absent.bin", "absent.bin")]
    [InlineData("console-producer --topic a --key k", "key is not a recognized option")]
    [InlineData("consume a --value-deserializer com.example.Own", "value.deserializer: com.example.Own")]
    [InlineData("console-consumer --topic a --to-end", "to-end is not a recognized option")]
    [InlineData("console-consumer --topic a --offset latest", "The partition is required")]
    public async Task A_word_that_cannot_be_obeyed_is_refused(string line, string reason)
    {
        CommandResult result = await ToolRun.ToEndAsync(cluster.Line(line));

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(reason, result.Errors);
    }
}
