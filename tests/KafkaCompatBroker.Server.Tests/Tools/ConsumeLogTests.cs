using System.Text;
using KafkaCompatBroker.Client;
using static KafkaCompatBroker.Tools.Tests.ShortCommand;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>kafka-broker consume on logs in which not every offset is a record: with transactions, and with compaction.</summary>
public sealed class ConsumeLogTests : IAsyncLifetime, IDisposable
{
    private const string Uncommitted = "--isolation-level read_uncommitted";

    private TestBroker _broker = null!;
    private ClusterClient _client = null!;

    public async Task InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(new Dictionary<string, string>
        {
            ["transaction.state.log.replication.factor"] = "1",
            ["transaction.state.log.min.isr"] = "1",
            ["transaction.state.log.num.partitions"] = "1",
            ["log.cleaner.backoff.ms"] = "50",
        });
        await _broker.CreateTopicAsync("orders");
        _client = new(new ClientSettings([new("127.0.0.1", _broker.Port)]));
    }

    public Task DisposeAsync() => _broker.DisposeAsync().AsTask();

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task The_time_of_a_marker_does_not_end_a_range_of_times()
    {
        foreach (string value in (string[])["a", "b", "c"]) Send("shop", value).Commit();
        await ToolRun.OutputAsync(Line("produce orders"), "recent\n");

        Assert.Equal("a\nb\nc\n", await ReadAsync("--until 1h"));
        Assert.Equal("b\nc\n", await ReadAsync("--until 1h --last 2"));
        Assert.Equal("a\nb\nc\n", await ReadAsync("--until 1h --last 3"));
    }

    [Fact]
    public async Task Aborted_records_and_markers_are_neither_printed_nor_counted()
    {
        Send("shop", "a", "b").Commit();
        Send("shop", "aborted", "aborted", "aborted");

        // The next producer with this id aborts the transaction.
        Send("shop", "c").Commit();

        Assert.Equal("a\nb\nc\n", await ReadAsync("--to-end"));
        Assert.Equal("c\n", await ReadAsync("--to-end --last 1"));
        Assert.Equal("b\nc\n", await ReadAsync("--to-end --last 2"));
        Assert.Equal("a\nb\nc\n", await ReadAsync("--to-end --last 4"));
        Assert.Equal("b\nc\n", await ReadAsync("--last 2 --max-messages 2"));
        Assert.Equal("aborted\nc\n", await ReadAsync($"--to-end --last 2 {Uncommitted}"));
        Assert.Equal(
            "a\nb\naborted\n", await ToolRun.OutputAsync(Line("console-consumer --topic orders --from-beginning --max-messages 3")));
    }

    [Fact]
    public async Task The_end_is_behind_an_open_transaction()
    {
        Send("shop", "before").Commit();
        RecordSender open = Send("slow", "open");
        Send("shop", "behind").Commit();

        CommandResult result = await RunAsync(Line("consume orders --to-end"), output: new WatchedOutput(open.Commit));

        Assert.Equal("before\nopen\nbehind\n", result.Succeeded().Output);
    }

    [Theory]
    [InlineData("--to-end --command-property default.api.timeout.ms=4000")]
    [InlineData("--to-end --last 1 --timeout-ms 1000")]
    [InlineData("--timeout-ms 1000")]
    [Trait("Group", "Slow")]
    public async Task A_transaction_that_stays_open_is_an_error_that_names_the_way_out(string options)
    {
        Send("slow", "open");

        CommandResult result = await RunAsync(Line($"consume orders {options}"));

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains("read_uncommitted", result.ErrorLines()[^2]);
        Assert.Equal("open\n", await ReadAsync($"--to-end {Uncommitted}"));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_reader_that_waits_for_a_transaction_says_so_once()
    {
        RecordSender open = Send("slow", "open");
        using MemoryStream output = new();
        using WatchedOutput errors = new(open.Commit);
        string[] words = Line("orders --max-messages 1").Split(' ');

        int? exitCode = await Task.Factory.StartNew(
            () => Toolbox.Run("consume", words, () => ToolRun.Context(Stream.Null, output, errors)), TaskCreationOptions.LongRunning)
            .WaitAsync(TimeSpan.FromSeconds(90));

        Assert.Equal((0, "open\n"), (exitCode, Encoding.UTF8.GetString(output.ToArray())));
        string[] said = Encoding.UTF8.GetString(errors.ToArray()).Split('\n');
        Assert.Single(said, line => line.Contains("An open transaction holds back", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_table_has_every_key_once_although_it_is_compacted_during_the_read()
    {
        await _broker.CreateTopicAsync(
            "table", 1, ("cleanup.policy", "compact"), ("segment.ms", "1"), ("min.cleanable.dirty.ratio", "0.01"));
        string produce = Line("produce table --sync --reader-property parse.key=true");
        string consume = Line("consume table --to-end --formatter-property print.key=true");
        await ToolRun.OutputAsync(produce, "a\told\nb\told\nc\told\n");
        Lazy<bool> compacted = new(() => UpdateAsync().Wait(TimeSpan.FromSeconds(90)));

        CommandResult result = await RunAsync(
            $"{consume} --command-property max.partition.fetch.bytes=1", output: new WatchedOutput(() => Assert.True(compacted.Value)));

        Assert.Equal("a\told\nc\told\nb\tnew\n", result.Succeeded().Output);

        async Task UpdateAsync()
        {
            await ToolRun.OutputAsync(produce, "b\tnew\n");
            await UntilAsync(
                async () => await ToolRun.OutputAsync(produce, "a\tnew\n") + await ToolRun.OutputAsync(consume),
                table => !table.Contains("b\told", StringComparison.Ordinal));
        }
    }

    private string Line(string line) => $"{line} --bootstrap-server 127.0.0.1:{_broker.Port}";

    private Task<string> ReadAsync(string options) => ToolRun.OutputAsync(Line($"consume orders {options}"));

    private RecordSender Send(string transactionalId, params string[] values)
    {
        SenderSettings settings = new() { TransactionalId = transactionalId };
        RecordSender sender = new(_client, "orders", settings) { Failed = static record => throw record.Error };
        foreach (string value in values) sender.Add(Batches.TimestampMs, null, Encoding.UTF8.GetBytes(value));
        sender.Flush();
        return sender;
    }
}
