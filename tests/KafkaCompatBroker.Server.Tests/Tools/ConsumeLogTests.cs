using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Metadata.Security;
using static KafkaCompatBroker.Tools.Tests.ShortCommand;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>kafka-broker consume on logs in which not every offset is a record: with transactions, and with compaction.</summary>
public sealed class ConsumeLogTests : IAsyncLifetime, IDisposable
{
    private const string Uncommitted = "--isolation-level read_uncommitted";

    private static readonly string[] Keys = [.. Enumerable.Range(0, 5).Select(static key => $"key{key}")];

    private static readonly (string, string)[] CompactedAtOnce =
        [("cleanup.policy", "compact"), ("segment.ms", "1"), ("min.cleanable.dirty.ratio", "0.01"), ("min.compaction.lag.ms", "0")];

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
            ["log.cleaner.min.compaction.lag.ms"] = "3600000",
            ["offsets.topic.replication.factor"] = "1",
            ["offsets.topic.num.partitions"] = "1",
            ["group.initial.rebalance.delay.ms"] = "0",
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["allow.everyone.if.no.acl.found"] = "true",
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
    public async Task A_range_waits_for_an_open_transaction_only_if_it_has_a_record_in_or_behind_it()
    {
        foreach (string value in (string[])["a", "b"]) Send("shop", value).Commit();
        RecordSender open = new(_client, "orders", new() { TransactionalId = "slow" }) { Failed = static record => throw record.Error };
        open.Add(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), null, "recent"u8.ToArray());
        open.Flush();

        Assert.Equal("a\nb\n", await ReadAsync("--until 1h --timeout-ms 30000"));
        Assert.Equal("b\n", await ReadAsync("--until 1h --last 1 --timeout-ms 30000"));
        Assert.Equal("a\nb\n", await ReadAsync("--until 1h --group g --timeout-ms 30000"));

        Send("shop", "behind").Commit();
        CommandResult held = await ToolRun.ToEndAsync(Line("consume orders --until 1h --timeout-ms 500"));
        Assert.Equal(1, held.ExitCode);
        open.Commit();
        Assert.Equal("a\nb\nbehind\n", await ReadAsync("--until 1h"));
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

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_range_of_times_equals_a_filter_over_the_whole_topic(int seed)
    {
        Random random = new(seed);
        List<long> committed = [];
        for (int run = 0; run < 8; run++)
        {
            (bool isTransactional, bool isAborted) = (run == 7 || random.Next(2) == 0, run < 7 && random.Next(3) == 0);
            SenderSettings settings = new() { TransactionalId = isTransactional ? "shop" : null };
            RecordSender sender = new(_client, "orders", settings) { Failed = static record => throw record.Error };
            long[] times = [.. Enumerable.Range(0, random.Next(1, 5)).Select(_ => Time())];
            foreach (long time in times) sender.Add(time, null, Encoding.UTF8.GetBytes($"{time}"));
            sender.Flush();

            // The next producer with this id aborts the transaction.
            if (isTransactional && isAborted) continue;
            if (isTransactional) sender.Commit();
            committed.AddRange(times);
        }

        for (int read = 0; read < 4; read++)
        {
            (long one, long other, int last) = (Time(), Time(), random.Next(6));
            (long since, long until) = (Math.Min(one, other), Math.Max(one, other));
            await CheckAsync($"--until {until}", committed.Where(time => time <= until));
            await CheckAsync($"--since {since} --until {until}", committed.Where(time => time >= since && time <= until));
            await CheckAsync($"--until {until} --last {last}", committed.Where(time => time <= until).TakeLast(last));
        }

        long Time() => Batches.TimestampMs - random.Next(20);

        async Task CheckAsync(string options, IEnumerable<long> expected) =>
            Assert.Equal(string.Concat(expected.Select(static time => $"{time}\n")), await ReadAsync(options));
    }

    [Fact]
    public async Task A_group_commits_no_record_that_is_later_than_its_range()
    {
        Send("shop", "a").Commit();
        await ToolRun.OutputAsync(Line("produce orders"), "recent\n");
        Send("shop", "b").Commit();

        Assert.Equal("a\nb\n", await ReadAsync("--until 1h"));
        Assert.Equal("a\n", await ReadAsync("--until 1h --group g"));
        Assert.Equal("recent\nb\n", await ReadAsync("--to-end --group g"));
    }

    [Theory]
    [InlineData(1, false, true)]
    [InlineData(2, false, true)]
    [InlineData(1, true, true)]
    [InlineData(2, true, true)]
    [InlineData(1, false, false)]
    [InlineData(2, false, false)]
    public async Task A_table_ends_with_the_values_at_the_start_or_newer_ones_although_it_is_compacted_during_the_read(
        int seed, bool isTerminal, bool mayReadPolicy)
    {
        Random random = new(seed);
        await _broker.CreateTopicAsync(
            "table", 1, ("cleanup.policy", "compact"), ("segment.ms", "1"), ("min.cleanable.dirty.ratio", "0.01"));
        if (!mayReadPolicy) await DenyDescribeConfigsAsync("table");
        (string Key, int Value)[] rows = [.. Enumerable.Range(0, 12).Select(value => ($"key{random.Next(4)}", value))];
        await WriteAsync(rows);
        Dictionary<string, int> atStart = LastValues(rows);
        Lazy<bool> compacted = new(() => UpdateAsync().Wait(TimeSpan.FromSeconds(90)));

        (string Key, int Value)[] printed = await DumpAsync(new WatchedOutput(() => Assert.True(compacted.Value)));

        Assert.All(atStart, row => Assert.InRange(LastValues(printed).GetValueOrDefault(row.Key, -1), row.Value, 100));
        if (!isTerminal && mayReadPolicy) Assert.Equal(rows, printed);

        // What is written here stands for the output of a pipe into the same topic, too.
        async Task UpdateAsync()
        {
            string[] updated = [.. atStart.Keys.Where(key => key == rows[0].Key || random.Next(2) == 0)];
            await WriteAsync([.. updated.Select(static key => (key, 100))]);
            await ToolRun.OutputAsync(
                Line("configs --alter --entity-type brokers --entity-default --add-config log.cleaner.min.compaction.lag.ms=0"));
            await UntilPassesAsync(async () =>
            {
                await WriteAsync(("other", 100));
                Assert.DoesNotContain(await DumpAsync(new()), row => updated.Contains(row.Key) && row.Value < 100);
            });
        }

        Task WriteAsync(params (string Key, int Value)[] written) => ToolRun.OutputAsync(
            Line("produce table --sync --reader-property parse.key=true"),
            string.Concat(written.Select(static row => $"{row.Key}\t{row.Value}\n")));

        async Task<(string Key, int Value)[]> DumpAsync(MemoryStream output)
        {
            string line = Line("consume table --to-end --formatter-property print.key=true --command-property max.partition.fetch.bytes=1");
            string[] lines = (await RunAsync(line, null, output, isTerminal)).Succeeded().Output.TrimEnd().Split('\n');
            return [.. lines.Select(static text => text.Split('\t')).Select(static row => (row[0], int.Parse(row[1], provider: null)))];
        }

        static Dictionary<string, int> LastValues((string Key, int Value)[] rows) =>
            rows.GroupBy(static row => row.Key).ToDictionary(static ofKey => ofKey.Key, static ofKey => ofKey.Last().Value);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task Reads_keep_their_laws_with_unordered_timestamps_transactions_and_a_running_cleaner(int seed)
    {
        Random random = new(seed);
        await _broker.CreateTopicAsync("table", 1, CompactedAtOnce);
        List<Row> committed = [];
        int written = 0;
        for (int read = 0; read < 4; read++)
        {
            for (int run = 0; run < 4; run++) Write(random.GetItems(Keys, random.Next(1, 4)), random.Next(3));

            // The range has a record, because the first line that is printed sets off the changes.
            (long since, long until) = (Batches.TimestampMs - random.Next(10, 20), Batches.TimestampMs - random.Next(10));
            Write([$"first{read}"], kind: 0, since);
            Write(Keys[..3], kind: 1);
            Row[] atStart = [.. committed];
            bool isRange = read % 2 == 1;
            bool isTerminal = (read + seed) % 4 < 2;
            string options = isRange ? $"--since {since} --until {until}" : "--to-end";
            Lazy<bool> compacted = new(() => ReplaceAsync(atStart).Wait(TimeSpan.FromSeconds(90)));

            Row[] printed = await ReadRowsAsync(options, new WatchedOutput(() => Assert.True(compacted.Value)), isTerminal);

            // Nothing is aborted, repeated or out of order. Only a terminal may show what was written after the first line.
            Assert.True(compacted.IsValueCreated);
            Assert.Equal((isTerminal && !isRange ? committed : [.. atStart]).Where(printed.Contains), printed);
            if (isRange)
            {
                Row[] filtered = [.. atStart.Where(row => row.TimeMs >= since && row.TimeMs <= until)];
                Assert.Empty(printed.Except(filtered));
                Assert.Empty(filtered.Intersect(Current(committed)).Except(printed));
            }
            else
            {
                Assert.All(Current(atStart), row => Assert.True(printed.Last(each => each.Key == row.Key).Value >= row.Value));
            }
        }

        // Kind 0 is no transaction, 1 commits, and 2 is aborted by the next producer with its id.
        void Write(string[] some, int kind, long? timeMs = null)
        {
            SenderSettings settings = new() { TransactionalId = kind == 0 ? null : "shop" };
            RecordSender sender = new(_client, "table", settings) { Failed = static record => throw record.Error };
            Row[] rows = [.. some.Select(key => new Row(timeMs ?? Batches.TimestampMs - random.Next(20), key, written++))];
            foreach (Row row in rows) sender.Add(row.TimeMs, Encoding.UTF8.GetBytes(row.Key), Encoding.UTF8.GetBytes($"{row.Value}"));
            sender.Flush();
            if (kind == 2) return;
            sender.Commit();
            committed.AddRange(rows);
        }

        // One of these keys is in the last records, which the reader has yet to reach. The aborted values must replace nothing.
        async Task ReplaceAsync(Row[] before)
        {
            string[] replaced = [.. Keys.Where(key => key == Keys[2] || random.Next(3) == 0)];
            Write(Keys, kind: 2);
            Write(replaced, kind: 1);
            await UntilPassesAsync(async () =>
            {
                // The cleaner leaves the active segment alone. A marker is later than these timestamps, and so begins a new one.
                Write(["other"], kind: 0, Batches.TimestampMs - 100);
                Write(["other"], kind: 1, Batches.TimestampMs - 100);
                Assert.DoesNotContain(await ReadRowsAsync("--to-end", new()), row => replaced.Contains(row.Key) && before.Contains(row));
            });
        }
    }

    [Fact]
    public async Task Only_a_large_whole_table_needs_a_temporary_file_and_none_is_left()
    {
        using ScratchDirectory directory = new();
        await _broker.CreateTopicAsync("table", 1, ("cleanup.policy", "compact"));
        string rows = string.Concat(Enumerable.Range(0, 100).Select(static key => $"{key}\t{new string('x', 100_000)}\n"));
        foreach (string topic in (string[])["table", "orders"])
        {
            await ToolRun.OutputAsync(Line($"produce {topic} --reader-property parse.key=true"), rows);
        }

        Assert.Equal(rows, (await DumpAsync("table", directory.Path)).Succeeded().Output);
        Assert.Empty(Directory.GetFileSystemEntries(directory.Path));

        string missing = Path.Combine(directory.Path, "missing");
        CommandResult failed = await DumpAsync("table --skip-message-on-error", missing);
        Assert.Equal((1, ""), (failed.ExitCode, failed.Output));
        Assert.Contains("TMPDIR", failed.Errors);
        Assert.Equal(rows, (await DumpAsync("table --max-messages 101", missing)).Succeeded().Output);
        Assert.Equal(rows, (await DumpAsync("orders", missing)).Succeeded().Output);
        await DenyDescribeConfigsAsync("orders");
        Assert.Equal(rows, (await DumpAsync("orders", missing)).Succeeded().Output);

        Task<CommandResult> DumpAsync(string words, string temporary) => RunAsync(
            Line($"consume {words} --to-end --formatter-property print.key=true"), variables: new() { ["TMPDIR"] = temporary });
    }

    private async Task<Row[]> ReadRowsAsync(string options, MemoryStream output, bool isTerminal = false)
    {
        string line = Line($"consume table {options} --json --command-property max.partition.fetch.bytes=1");
        return
        [
            .. from text in (await RunAsync(line, null, output, isTerminal)).Succeeded().Output.TrimEnd().Split('\n')
               let json = JsonNode.Parse(text)!
               select new Row((long)json["timestamp"]!, (string)json["key"]!, int.Parse((string)json["value"]!, provider: null)),
        ];
    }

    private static IEnumerable<Row> Current(IEnumerable<Row> rows) =>
        rows.GroupBy(static row => row.Key).Select(static ofKey => ofKey.Last());

    private async Task DenyDescribeConfigsAsync(string topic)
    {
        await _broker.AllowAsync("User:ANONYMOUS", AclOperation.Read, AclResourceType.Topic, topic);
        await _broker.AllowAsync("User:ANONYMOUS", AclOperation.Write, AclResourceType.Topic, topic);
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

    private sealed record Row(long TimeMs, string Key, int Value);
}
