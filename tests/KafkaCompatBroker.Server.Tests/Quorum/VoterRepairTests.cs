using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Quorum.Tests;

public sealed class VoterRepairTests
{
    private static readonly Dictionary<string, string> Quick = new() { ["controlled.shutdown.enable"] = "false" };

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData("batch", false)]
    [InlineData("directory", false)]
    [InlineData("snapshots", true)]
    public async Task A_damaged_voter_gets_its_records_back_and_then_votes(string damage, bool isDynamic)
    {
        Dictionary<string, string> properties = new(Quick);
        if (damage == "snapshots")
        {
            properties["metadata.log.max.record.bytes.between.snapshots"] = "300";
            properties["internal.metadata.log.segment.bytes"] = "2000";
            properties["metadata.max.retention.bytes"] = "10";
        }

        await using var quorum = await TestCluster.StartVotersAsync(3, isDynamic, properties);
        TestBroker damaged = quorum.Brokers[1];
        MetadataFiles files = FilesOf(damaged);
        await damaged.CreateTopicAsync("earlier", partitions: 10);
        await damaged.CreateTopicAsync("later");
        await UntilHasAsync(damaged, "later");
        if (damage == "snapshots") await UntilAsync(() => !files.Segments.Contains(Path.Combine(files.Log, $"{0:d20}.log")));
        await damaged.Server.StopAsync();
        if (damage == "batch") files.FlipIn("earlier"u8);
        else if (damage == "snapshots") Array.ForEach(files.Snapshots, path => MetadataFiles.Flip(path, 100));
        else Directory.Move(files.Log, Path.Combine(damaged.Directory, "moved"));

        await damaged.RunAsync();
        await UntilHasAsync(damaged, "later");
        Assert.Equal(damage != "directory", files.Kept.Length > 0);
        await quorum.Brokers[0].Server.StopAsync();
        // Neither of the two that are left can lead without the vote of the other.
        await quorum.Brokers[2].RestartAsync();
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_damaged_majority_waits_across_restarts_and_one_accepted_loss_lets_the_good_copy_lead()
    {
        await using var quorum = await TestCluster.StartVotersAsync(3, isDynamic: false, Quick);
        await quorum.Brokers[0].CreateTopicAsync("earlier");
        await quorum.Brokers[0].CreateTopicAsync("later");
        foreach (TestBroker node in quorum.Brokers) await UntilHasAsync(node, "later");
        await Task.WhenAll(quorum.Brokers.Select(node => node.Server.StopAsync()));
        foreach (TestBroker node in quorum.Brokers.Skip(1)) FilesOf(node).FlipIn("earlier"u8);

        for (int start = 0; start < 2; start++)
        {
            Dictionary<string, string> properties = MetadataNode.Properties(Path.Combine(quorum.Brokers[1].Directory, "data"));
            properties["node.id"] = "2";
            properties["controller.quorum.voters"] = "1@localhost:1,2@localhost:2,3@localhost:3";
            using MetadataNode alone = MetadataNode.Open(properties, isStarted: false);
            Assert.Equal(1, alone.Log.DamageCount);
        }

        File.WriteAllBytes(FilesOf(quorum.Brokers[1]).Accept, []);
        await Task.WhenAll(quorum.Brokers.Select(node => node.RunAsync()));
        foreach (TestBroker node in quorum.Brokers) await UntilHasAsync(node, "later");
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_voter_that_has_lost_the_record_of_the_other_voters_does_not_lead_alone()
    {
        Dictionary<string, string> joins = new(Quick)
        {
            ["controller.quorum.auto.join.enable"] = "true",
            ["controller.quorum.fetch.timeout.ms"] = "2000",
        };
        await using var quorum = await TestCluster.StartVotersAsync(1, isDynamic: true, joins);
        TestBroker first = quorum.Brokers[0];
        await first.CreateTopicAsync("earlier");
        await quorum.Prepare(joins).RunAsync();
        await UntilAsync(() => File.ReadAllText(FilesOf(first).SyncedEnd).Contains(" n ", StringComparison.Ordinal));
        await Task.WhenAll(quorum.Brokers.Select(node => node.Server.StopAsync()));
        Assert.Equal([2], new VoterIdsFile(new LocalFileStore(Path.Combine(first.Directory, "data"))).Ids);
        FilesOf(first).FlipIn("earlier"u8);

        Dictionary<string, string> properties = MetadataNode.Properties(Path.Combine(first.Directory, "data"));
        File.WriteAllBytes(FilesOf(first).Accept, []);
        QuorumException refusal = Assert.Throws<QuorumException>(() => MetadataNode.Open(properties));
        Assert.Contains("would lead alone", refusal.Message, StringComparison.Ordinal);

        File.Delete(FilesOf(first).Accept);
        using MetadataNode alone = MetadataNode.Open(properties);
        await UntilAsync(() => alone.Log.Standing is not null);
        Assert.Equal(("unattached", true), (alone.Log.Standing!.Value.Role, alone.Log.Standing.Value.HasLostRecords));
    }

    [Fact]
    public async Task After_an_accepted_loss_no_leader_epoch_or_producer_id_is_used_again()
    {
        await using var quorum = await TestCluster.StartVotersAsync(1, isDynamic: true, Quick);
        TestBroker node = quorum.Brokers[0];
        await node.CreateTopicAsync("earlier");
        await node.CreateTopicAsync("later");
        await node.RestartAsync();
        (int Epoch, long ProducerId) before = await EpochAndProducerIdAsync(node);
        await node.Server.StopAsync();
        FilesOf(node).FlipIn("later"u8);
        File.WriteAllBytes(FilesOf(node).Accept, []);

        await node.RunAsync();

        (int Epoch, long ProducerId) after = await EpochAndProducerIdAsync(node);
        Assert.True(after.Epoch > before.Epoch && after.ProducerId > before.ProducerId, $"{before} became {after}.");
        await UntilAsync(() => !File.Exists(Path.Combine(node.Directory, "data", "metadata-undone-records")));
    }

    private static async Task<(int, long)> EpochAndProducerIdAsync(TestBroker node)
    {
        using TestClient client = await node.ConnectAsync();
        InitProducerIdResponse producer = await UntilAsync(
            () => client.CallAsync(new InitProducerIdRequest { TransactionalId = null }, 4),
            response => response.ErrorCode == ErrorCode.None);
        MetadataResponse metadata = await client.CallAsync(new MetadataRequest { Topics = null }, 12);
        return (metadata.Topics.Single(topic => topic.Name == "earlier").Partitions[0].LeaderEpoch, producer.ProducerId);
    }

    private static MetadataFiles FilesOf(TestBroker node) => new(Path.Combine(node.Directory, "data"));

    private static async Task UntilHasAsync(TestBroker node, string topic)
    {
        using TestClient client = await node.ConnectAsync();
        await UntilAsync(
            () => client.CallAsync(new MetadataRequest { Topics = null }, 12),
            seen => seen.Topics.Any(known => known.Name == topic));
    }
}
