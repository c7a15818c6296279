using System.Text.Json.Nodes;
using Confluent.Kafka;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.Tests.Mirrors;
using ErrorCode = KafkaCompatBroker.Protocol.Messages.ErrorCode;

namespace KafkaCompatBroker.Tools.Tests.Erasing;

/// <summary>What erase changes and says on one node. <see cref="EraseHistoryTests"/> has its law.</summary>
public sealed class EraseTests : IAsyncLifetime
{
    private const string Topic = "customers";
    private const string Erase = $"erase {Topic} --key c-17 --yes";

    private readonly ScratchDirectory _files = new();
    private CopiedCluster _cluster = null!;

    private string Partition => Directory.GetDirectories(_cluster.Node.Directory, $"{Topic}-0", SearchOption.AllDirectories)[0];

    public async Task InitializeAsync()
    {
        _cluster = await CopiedCluster.StartAsync([.. CopiedCluster.Authorizer, "log.segment.delete.delay.ms=0"]);
        await _cluster.Node.CreateTopicAsync(Topic, 1, ("cleanup.policy", "compact"));
        await WriteAsync(("c-17", "anna@mail.example"), ("c-170", "bob@mail.example"));
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _files.Dispose();
    }

    [Fact]
    public async Task It_asks_and_then_erases_only_the_exact_key_and_a_repeat_changes_nothing()
    {
        await _cluster.FailsAsync($"erase {Topic} --key c-17", "c-17 in customers-0");
        Assert.Equal(1, (await ToolRun.AsOwnCommandAsync(_cluster.Line($"erase {Topic} --key c-17"), typed: "n\n")).ExitCode);
        Assert.Equal("0=anna@mail.example 1=bob@mail.example", _cluster.Read(Topic));

        string receipt = (await ToolRun.AsOwnCommandAsync(_cluster.Line($"erase {Topic} --key c-17"), typed: "y\n")).Succeeded().Output;
        JsonNode repeat = await ReceiptAsync(Erase, exitCode: 0);

        Assert.Contains("Wrote 1 tombstone.", receipt);
        Assert.Contains("The key c-17 remains in its tombstone in customers-0", receipt);
        Assert.DoesNotContain("anna", receipt);
        Assert.Empty(PlantedValues.FilesWith(["anna@"], _cluster.Node.Directory));
        Assert.Equal("1=bob@mail.example 2=", _cluster.Read(Topic));
        Assert.Equal(("clean", 0), ((string?)repeat["result"], (int)repeat["tombstonesWritten"]!));
    }

    [Fact]
    public async Task The_windows_of_a_key_are_erased_only_on_request_and_a_struct_only_by_its_bytes()
    {
        byte[] time = [0, 0, 1, 0xA2, 0xDC, 0xC1, 0x86, 0];
        await _cluster.Node.CreateTopicAsync("counts", 1, ("cleanup.policy", "compact,delete"));
        using var producer = new ProducerBuilder<byte[], string>(new ProducerConfig { BootstrapServers = _cluster.Servers }).Build();
        await producer.ProduceAsync("counts", new() { Key = [.. "c-17"u8, .. time, 0, 0, 0, 0], Value = "anna@window" });
        await producer.ProduceAsync("counts", new() { Key = [.. "c-17"u8, .. time, .. time], Value = "anna@session" });
        await producer.ProduceAsync("counts", new() { Key = [.. "c-170"u8, .. time, 0, 0, 0, 0], Value = "bob@window" });
        await WriteAsync(("Struct{id=c-17}", "anna@struct"), ("Struct{id=c-170}", "bob@struct"));

        JsonNode listed = await ReceiptAsync("erase counts --key c-17 --yes", exitCode: 1);
        await _cluster.FailsAsync("erase counts --key c-17 --windows", "c-17 in the window from 2027");
        Assert.NotEmpty(PlantedValues.FilesWith(["anna@window"], _cluster.Node.Directory));
        JsonNode erased = await ReceiptAsync("erase counts --key c-17 --windows --yes", exitCode: 0);
        JsonNode similar = Entry(await ReceiptAsync($"{Erase} --windows", exitCode: 1), "similar");

        Assert.Equal(2, listed["entries"]!.AsArray().Count(static entry => $"{entry!["text"]}".EndsWith("add --windows.")));
        Assert.Equal((0, 2), ((int)listed["tombstonesWritten"]!, (int)erased["tombstonesWritten"]!));
        Assert.Empty(PlantedValues.FilesWith(["anna@window", "anna@session"], _cluster.Node.Directory));
        Assert.Contains("bob@window", _cluster.Read("counts"));
        await ReceiptAsync("erase counts --key c-17 --yes", exitCode: 0);
        await ReceiptAsync($"erase {Topic} --base64 --key {similar["base64"]} --yes", exitCode: 0);
        Assert.Empty(PlantedValues.FilesWith(["anna@"], _cluster.Node.Directory));
        Assert.Contains("bob@struct", _cluster.Read(Topic));
    }

    [Fact]
    public async Task Keys_of_which_none_has_a_record_are_not_called_clean()
    {
        const string Missing = $"erase {Topic} --key 17 --key C-17 --yes";

        JsonNode receipt = await ReceiptAsync(Missing, exitCode: 1);
        string[] accepted =
            [(await _cluster.RunAsync($"{Missing} --if-exists")).Output, (await _cluster.RunAsync($"{Missing} --check")).Output];

        Assert.Equal("not-found", $"{receipt["result"]}");
        await _cluster.FailsAsync(Missing, "--if-exists");
        Assert.All(accepted, static text => Assert.Contains("Not found: none of the 2 keys has a value or tombstone in customers.", text));
        Assert.All(accepted, static text => Assert.DoesNotContain("Clean", text));
    }

    [Fact]
    public async Task The_receipt_names_the_topic_in_a_backup_or_says_that_none_was_searched()
    {
        await _cluster.RunAsync($"backup --to {_files.Path}");

        JsonNode without = await ReceiptAsync(Erase, exitCode: 0);
        JsonNode with = await ReceiptAsync($"{Erase} --backups {_files.Path}", exitCode: 1);

        Assert.StartsWith("Backups were not searched", $"{Entry(without, "skipped")["text"]}");
        Assert.DoesNotContain("skipped", $"{with}");
        Assert.Contains($"has a value in {Topic}.", $"{Entry(with, "backup")["text"]}");
        Assert.Equal(Topic, $"{Entry(with, "backup")["topic"]}");
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task Only_a_committed_tombstone_spares_another(bool commits, int written)
    {
        using IProducer<string, string> producer = _cluster.Producer("eraser");
        producer.BeginTransaction();
        await producer.ProduceAsync(Topic, new() { Key = "c-17", Value = null! });
        if (commits) producer.CommitTransaction(CopiedCluster.Patience);
        else producer.AbortTransaction(CopiedCluster.Patience);
        await _cluster.UntilShownAsync($"get-offsets --topic {Topic}", $"{Topic}:0:4");

        Assert.Equal(written, (int)(await ReceiptAsync(Erase, exitCode: 0))["tombstonesWritten"]!);
        Assert.Empty(PlantedValues.FilesWith(["anna@"], _cluster.Node.Directory));
    }

    [Fact]
    public async Task A_file_of_keys_may_be_saved_as_on_Windows()
    {
        string file = _files.Write("keys", "\uFEFFc-17 \r\n\r\nc-170\r\nnobody");

        JsonNode receipt = await ReceiptAsync($"erase {Topic} --keys-file {file} --yes", exitCode: 0);

        Assert.Equal((3, 2, 2), ((int)receipt["keys"]!, (int)receipt["keysFound"]!, (int)receipt["tombstonesWritten"]!));
        Assert.Equal("nobody", $"{Entry(receipt, "absent")["key"]}");
        Assert.Empty(PlantedValues.FilesWith(["@mail"], _cluster.Node.Directory));
        await _cluster.FailsAsync($"erase {Topic} --keys-file {_files.Write("table", "\"c-17\"\n")}", "looks like a table");
    }

    [Fact]
    public async Task An_open_transaction_and_a_minimum_lag_make_it_incomplete_and_a_new_value_is_reported()
    {
        await _cluster.Node.CreateTopicAsync("young", 1, ("cleanup.policy", "compact"), ("min.compaction.lag.ms", "3600000"));
        await _cluster.WriteAsync("young", "c-17");
        using IProducer<string, string> producer = _cluster.Producer("open");
        producer.BeginTransaction();
        await producer.ProduceAsync(Topic, new() { Key = "c-18", Value = "carl" });
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

        JsonNode[] receipts =
            await Task.WhenAll(ReceiptAsync(Erase, exitCode: 1), ReceiptAsync("erase young --key c-17 --yes", exitCode: 1));

        Assert.All(receipts, static receipt => Assert.Equal("incomplete", (string?)receipt["result"]));
        Assert.Contains("open transaction from offset 2", $"{Entry(receipts[0], "obstacle")["text"]}");
        Assert.InRange((long)Entry(receipts[1], "obstacle")["timeMs"]! - nowMs, 3_500_000, 3_700_000);

        // The transaction holds the erasure back until its tombstone is no longer the newest record.
        await WriteAsync(("c-17", "anna@mail.example"));
        Task<JsonNode> erasure = ReceiptAsync(Erase, exitCode: 1);
        await _cluster.UntilShownAsync($"get-offsets --topic {Topic}", $"{Topic}:0:6");
        await WriteAsync(("c-17", "anna@new.example"));
        producer.CommitTransaction(CopiedCluster.Patience);

        Assert.Equal(6, (long)Entry(await erasure, "written")["offset"]!);
        Assert.Contains("6=anna@new.example", _cluster.Read(Topic));
    }

    [Fact]
    public async Task Records_that_came_after_the_tombstone_do_not_renew_the_minimum_lag()
    {
        long hourAgoMs = DateTimeOffset.UtcNow.AddHours(-1).ToUnixTimeMilliseconds();
        await _cluster.Node.CreateTopicAsync(
            "busy", 1, ("cleanup.policy", "compact"), ("min.compaction.lag.ms", "600000"), ("min.cleanable.dirty.ratio", "1"));
        using IProducer<string, string> producer = _cluster.Producer();
        Timestamp old = new(hourAgoMs, TimestampType.CreateTime);
        await producer.ProduceAsync("busy", new() { Key = "c-17", Value = "dora@mail.example", Timestamp = old });
        await producer.ProduceAsync("busy", new() { Key = "c-17", Value = null!, Timestamp = old });
        await _cluster.RunAsync("configs --alter --topic busy --add-config segment.ms=1000");
        await producer.ProduceAsync("busy", new() { Key = "c-18", Value = "young" });

        await ReceiptAsync("erase busy --key c-17 --yes", exitCode: 0);

        Assert.Empty(PlantedValues.FilesWith(["dora@"], _cluster.Node.Directory));
    }

    [Fact]
    public async Task A_check_changes_nothing_and_tells_when_retention_removes_a_value()
    {
        await _cluster.Node.CreateTopicAsync("orders", 1, ("retention.ms", "86400000"));
        await _cluster.WriteAsync("orders", "c-17");
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

        JsonNode all = await ReceiptAsync("erase --check --key c-17", exitCode: 1);
        JsonNode orders = await ReceiptAsync("erase --check ord.* --key c-17", exitCode: 1);

        Assert.Equal(("found", """["customers","orders"]"""), ((string?)all["result"], all["topics"]!.ToJsonString()));
        Assert.InRange((long)Entry(orders, "value")["timeMs"]! - nowMs, 86_000_000, 86_800_000);
        Assert.Equal("0=anna@mail.example 1=bob@mail.example", _cluster.Read(Topic));
        await _cluster.Node.CreateTopicAsync("empty");
        await ReceiptAsync("erase --check --key c-1", exitCode: 0);
        await ReceiptAsync("erase --check empty --key c-17", exitCode: 0);
        await _cluster.FailsAsync("erase orders --key c-17 --yes", "not compacted");
        Assert.Contains("custmers", $"{Entry(await ReceiptAsync("erase --check custmers --key c-1", exitCode: 1), "not-searched")}");
    }

    [Theory]
    [InlineData("00000000000000000000.1.lost", false, "value")]
    [InlineData("00000000000000000000.1.cut", true, "not-searched")]
    public async Task Bytes_that_were_set_aside_keep_it_from_being_clean(string name, bool isDamaged, string kind)
    {
        byte[] bytes = Storage.Files.SharedFile.ReadAllBytes(Path.Combine(Partition, "00000000000000000000.log"));
        if (isDamaged) bytes[bytes.AsSpan().IndexOf("c-17"u8)] ^= 1;
        await File.WriteAllBytesAsync(Path.Combine(Partition, name), bytes);

        Assert.EndsWith(name, $"{Entry(await ReceiptAsync(Erase, exitCode: 1), kind)["path"]}");
        File.Delete(Path.Combine(Partition, name));
        await ReceiptAsync(Erase, exitCode: 0);
    }

    [Fact]
    public async Task A_topic_that_may_not_be_read_is_refused_by_name_and_is_a_gap_among_all()
    {
        await _cluster.RunAsync($"acls --add --allow-principal User:ANONYMOUS --operation Describe --topic {Topic}");
        await _cluster.FailsAsync($"erase --check {Topic} --key c-1", "READ");
        Assert.Contains("may not read", $"{Entry(await ReceiptAsync("erase --check --key c-1", exitCode: 1), "not-searched")}");

        await _cluster.Node.AllowAsync("User:ANONYMOUS", AclOperation.Read, AclResourceType.Topic, Topic);
        await ReceiptAsync($"erase --check {Topic} --key c-1", exitCode: 0);
        await _cluster.FailsAsync(Erase, "ALTER_CONFIGS");
        await _cluster.Node.AllowAsync("User:ANONYMOUS", AclOperation.AlterConfigs, AclResourceType.Topic, Topic);
        await _cluster.FailsAsync(Erase, "WRITE");
    }

    [Fact]
    public async Task A_broker_reads_only_files_of_logs_and_begins_anew_when_one_was_replaced()
    {
        using TestClient client = await _cluster.Node.ConnectAsync();
        ListLogFilesResponse.DirectoryData directory = Assert.Single((await client.CallAsync(new ListLogFilesRequest(), 0)).Directories);
        SearchLogFileResponse first = await SearchAsync(directory.Name, directory.Files[0].Name, default);
        await WriteAsync(("c-17", "again"));

        Assert.Equal(0, Assert.Single(first.Records).Offset);
        Assert.Equal(2, Assert.Single((await SearchAsync(directory.Name, directory.Files[0].Name, first.Cursor)).Records).Offset);
        await ReceiptAsync(Erase, exitCode: 0);
        Assert.True((await SearchAsync(directory.Name, directory.Files[0].Name, first.Cursor)).IsRestarted);
        Assert.Equal(ErrorCode.InvalidRequest, (await SearchAsync($"../{directory.Name}", directory.Files[0].Name, default)).ErrorCode);
        Assert.Equal(ErrorCode.InvalidRequest, (await SearchAsync(directory.Name, "partition.metadata", default)).ErrorCode);

        Task<SearchLogFileResponse> SearchAsync(string name, string file, ReadOnlyMemory<byte> cursor) => client.CallAsync(
            new SearchLogFileRequest
            {
                LogDirectory = directory.LogDirectory,
                Directory = name,
                FileName = file,
                EndPosition = long.MaxValue,
                Cursor = cursor,
                Parts = [new() { Bytes = "c-17"u8.ToArray() }],
            },
            0);
    }

    private static JsonNode Entry(JsonNode receipt, string kind) =>
        Assert.Single(receipt["entries"]!.AsArray(), entry => (string?)entry!["kind"] == kind)!;

    private async Task<JsonNode> ReceiptAsync(string line, int exitCode)
    {
        CommandResult result = await ToolRun.ToEndAsync(_cluster.Line($"{line} --json"));
        Assert.True(result.ExitCode == exitCode && result.Output != "", $"{result}");
        return JsonNode.Parse(result.Output)!;
    }

    private async Task WriteAsync(params (string Key, string Value)[] records)
    {
        using IProducer<string, string> producer = _cluster.Producer();
        foreach ((string key, string value) in records) await producer.ProduceAsync(Topic, new() { Key = key, Value = value });
    }
}
