using System.IO.Pipes;
using System.Text;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>Files as editors and spreadsheets save them, and the files of brokers.</summary>
[Collection(nameof(ToolCluster))]
public sealed class FileTests(ToolCluster cluster) : IDisposable
{
    private const string ResetOfTwoGroups = "consumer-groups --reset-offsets --group one --group two --dry-run --export --from-file";

    private readonly ScratchDirectory _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task An_export_has_the_order_and_the_quotes_of_Apache_Kafka()
    {
        const string Long = "a-topic-with-a-really-long-name";
        const string Export = "consumer-groups --reset-offsets --group export --to-latest --dry-run --export --topic";
        await cluster.NewTopicAsync(replicas: "1,1,1,1", name: "t4f3");
        await cluster.NewTopicAsync(name: Long);
        Assert.Equal("t4f3,1,0\nt4f3,2,0\nt4f3,0,0\nt4f3,3,0\n\n", await cluster.RunAsync($"{Export} t4f3"));
        Assert.Equal($"\"{Long}\",0,0\n\n", await cluster.RunAsync($"{Export} {Long}"));
    }

    [Theory]
    [InlineData("\uFEFFNAME,0,2\r\n\r\n", "NAME,0,2\n\n")]
    [InlineData("Topic;Partition;Offset\r\"NAME\"; 0 ;2;\r;;", "NAME,0,2\n\n")]
    [InlineData("other\tNAME\t0\t1\nplanned\tNAME\t0\t2", "NAME,0,2\n\n")]
    [InlineData("topic,offset,partition\nNAME,2,0", "line 1: partition and offset are not numbers")]
    [InlineData("NAME,0,1\nNAME 0 2", "line 2: expected topic,partition,offset")]
    public async Task Offsets_are_read_or_refused_with_the_line(string text, string expected)
    {
        string topic = await cluster.NewTopicAsync("a\nb\nc\n");
        string file = _files.Write("offsets.csv", text.Replace("NAME", topic));
        CommandResult result = await ToolRun.ToEndAsync(
            cluster.Line($"consumer-groups --reset-offsets --group planned --from-file {file} --dry-run --export"));
        Assert.Contains(expected.Replace("NAME", topic), result.Succeeded().Output + result.Errors);
    }

    // The file is a pipe, as with the shell's <(...), so a second read finds nothing.
    [LinuxFact("needs /dev/fd")]
    public async Task The_offsets_of_several_groups_are_read_once()
    {
        string topic = await cluster.NewTopicAsync("a\nb\nc\n");
        using AnonymousPipeServerStream pipe = new(PipeDirection.In);
        using (AnonymousPipeClientStream writer = new(PipeDirection.Out, pipe.ClientSafePipeHandle))
        {
            await writer.WriteAsync(Encoding.UTF8.GetBytes($"two,{topic},0,2\none,{topic},0,1"));
        }

        string plan = await cluster.RunAsync($"{ResetOfTwoGroups} /dev/fd/{pipe.SafePipeHandle.DangerousGetHandle()}");

        Assert.Equal([$"one,{topic},0,1", $"two,{topic},0,2"], plan.Trim().Split('\n').Order());
    }

    [Fact]
    public async Task A_line_without_its_group_is_reported_once_for_several_groups()
    {
        CommandResult refused = await ToolRun.ToEndAsync(cluster.Line($"{ResetOfTwoGroups} {_files.Write("bad.csv", "orders,0,1")}"));

        Assert.Single(refused.Errors.Split('\n'), static line => line.Contains("line 1: expected group,topic"));
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task Plans_and_properties_may_come_from_Windows(string encoding)
    {
        string topic = await cluster.NewTopicAsync();
        string plan = Write("plan.json", $$"""{"partitions": [{"topic": "{{topic}}", "partition": 0, "replicas": [1, 2]},]}""");
        await cluster.RunAsync($"reassign-partitions --execute --reassignment-json-file {plan}");
        await cluster.RunAsync($"configs --alter --topic {topic} --add-config-file {Write("topic.properties", "retention.ms\t= 77000")}");
        await cluster.UntilShownAsync($"topics --describe --topic {topic}", "retention.ms=77000");
        await cluster.UntilShownAsync($"topics --describe --topic {topic}", "Replicas: 1,2");
        await cluster.UntilShownAsync("reassign-partitions --list", "No partition reassignments found.");

        string Write(string name, string line)
        {
            File.WriteAllText(_files[name], $"{line}\r\n\r\n", Encoding.GetEncoding(encoding));
            return _files[name];
        }
    }

    [Fact]
    public async Task The_metadata_shell_shows_everything_but_secrets()
    {
        string topic = await cluster.NewTopicAsync();
        await cluster.RunAsync("configs --alter --user ada --add-config SCRAM-SHA-256=[password=hidden]");
        await cluster.RunAsync("configs --alter --broker-defaults --add-config plugin.key=hidden,log.cleaner.backoff.ms=12345");
        string log = Path.Combine(cluster.Nodes.Controller.Directory, "data", "__cluster_metadata-0", $"{0:D20}.log");
        string all = await ToolRun.OutputAsync($"metadata-shell --snapshot {log} tree /");
        Assert.Contains("ScramCredentialData(salt=[redacted], storedKey=[redacted], serverKey=[redacted], iterations=4096)", all);
        Assert.Matches(@"log.cleaner.backoff.ms:\s+12345\s", all);
        Assert.Matches(@"plugin.key:\s+\[redacted\]", all);
        Assert.DoesNotContain("hidden", all);
        Assert.EndsWith(
            $">> /image/topics\n>> {topic}\n>> ",
            await ToolRun.OutputAsync($"metadata-shell -s {log}", $"cd image/acls/../top*\npwd\ncat byName/{topic}/name\n"));
    }

    [Fact]
    public async Task Replica_verification_finds_a_changed_batch()
    {
        const int ChecksumPosition = 17;
        string topic = await cluster.NewTopicAsync("a\n", replicas: "1:2");
        Assert.DoesNotContain("unmatched", await VerifyAsync());
        string log = Path.Combine(cluster.Nodes.Brokers[1].Directory, "data", $"{topic}-0", $"{0:D20}.log");
        using (var file = File.OpenHandle(log, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            RandomAccess.Write(file, "flaw"u8, ChecksumPosition);
        }

        Assert.Contains($"partition {topic}-0 has unmatched checksum at offset 0", await VerifyAsync());

        async Task<string> VerifyAsync()
        {
            await using ToolRun run =
                new($"replica-verification --broker-list {cluster.Servers} --topics-include {topic} --time -2 --report-interval-ms 1");
            await UntilAsync(() => run.Output.Contains($"max lag is 0 for partition {topic}-0 at offset 1"), () => run.Output);
            return run.Output;
        }
    }
}
