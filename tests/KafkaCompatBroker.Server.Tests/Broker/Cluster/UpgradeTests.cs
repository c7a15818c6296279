using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

/// <summary>A cluster that was formatted for an old release, before and after its metadata.version is upgraded.</summary>
public class UpgradeTests
{
    private const sbyte Upgrade = 1;

    [Fact]
    public async Task Topics_are_created_and_keep_their_leaders_during_an_online_upgrade()
    {
        await using TestBroker node = TestBroker.Prepare(
            new Dictionary<string, string> { ["metadata.log.max.record.bytes.between.snapshots"] = "1" },
            quorum: ["--standalone", "--release-version", "3.3-IV3"]);
        await node.RunAsync();
        await node.CreateTopicAsync("before", 2);
        await node.RestartAsync();
        string log = Path.Combine(node.Directory, "data", "__cluster_metadata-0");
        Assert.True(Directory.GetFiles(log, "*.checkpoint").Length > 1, "Nothing but the snapshot that formatting left.");

        using TestClient client = await node.ConnectAsync();
        UpdateFeaturesResponse raised = await client.CallAsync(new UpdateFeaturesRequest
        {
            FeatureUpdates = [new() { Feature = "metadata.version", MaxVersionLevel = 33, UpgradeType = Upgrade }],
        }, 1);
        Assert.Equal(ErrorCode.None, raised.ErrorCode);
        await node.CreateTopicAsync("after", 2);

        // The broker registers its directory, and then assigns all four replicas to it.
        Uuid directory = MetaProperties.Read(new LocalFileStore(Path.Combine(node.Directory, "data")))!.DirectoryId!.Value;
        await UntilAsync(() => Mentions(log, directory) >= 5);
        MetadataResponse metadata = await client.CallAsync(new MetadataRequest { Topics = null }, 12);
        Assert.Equal(2, metadata.Topics.Length);
        Assert.All(metadata.Topics.SelectMany(static topic => topic.Partitions), static partition => Assert.Equal(1, partition.LeaderId));
    }

    [Fact]
    public async Task Statically_cordoned_directories_wait_for_a_metadata_version_that_supports_them()
    {
        await using TestBroker node = TestBroker.Prepare(
            new Dictionary<string, string> { ["cordoned.log.dirs"] = "*" }, quorum: ["--standalone", "--release-version", "4.2"]);
        await node.RunAsync();
        await node.CreateTopicAsync("t");
        using TestClient admin = await node.ConnectAsync();
        Assert.False(await IsCordonedAsync());

        await admin.CallAsync(
            new UpdateFeaturesRequest { FeatureUpdates = [new() { Feature = "metadata.version", MaxVersionLevel = 30 }] }, 1);
        await UntilAsync(IsCordonedAsync);

        async Task<bool> IsCordonedAsync() => (await admin.CallAsync(new DescribeLogDirsRequest(), 5)).Results[0].IsCordoned;
    }

    [Theory]
    [InlineData("3.6", ErrorCode.UnsupportedVersion)]
    [InlineData("3.7-IV0", ErrorCode.None)]
    public async Task A_controller_describes_the_cluster_only_where_controllers_register(string release, ErrorCode expected)
    {
        await using TestBroker node = TestBroker.Prepare(
            new Dictionary<string, string> { ["controller.quorum.voters"] = "1@127.0.0.1:0" }, quorum: ["--release-version", release]);
        await node.RunAsync();
        using TestClient admin = await TestClient.ConnectAsync(node.Server.Endpoints["CONTROLLER"].Port);

        var response = await admin.CallAsync(new DescribeClusterRequest { EndpointType = 2 }, 1);

        Assert.Equal(expected, response.ErrorCode);
    }

    private static int Mentions(string log, Uuid id)
    {
        byte[] wanted = new byte[16];
        System.Buffers.Binary.BinaryPrimitives.WriteUInt64BigEndian(wanted, id.High);
        System.Buffers.Binary.BinaryPrimitives.WriteUInt64BigEndian(wanted.AsSpan(8), id.Low);
        return Directory.GetFiles(log, "*.log").Sum(file =>
        {
            using FileStream stream = new(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            byte[] bytes = new byte[stream.Length];
            stream.ReadExactly(bytes);
            return bytes.AsSpan().Count(wanted);
        });
    }
}
