using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Quorum.Tests;

/// <summary>A full disk never ends a node, whichever write of the quorum's files meets it.</summary>
[Trait("Group", "Slow")]
public sealed class FullFollowerTests
{
    private static readonly Dictionary<string, string> ManySnapshots = new()
    {
        ["metadata.log.max.record.bytes.between.snapshots"] = "300",
        ["internal.metadata.log.segment.bytes"] = "2000",
        ["metadata.max.retention.bytes"] = "10",
    };

    [Fact]
    public async Task A_node_that_fetches_a_snapshot_catches_up_whichever_write_finds_no_space()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 1, ManySnapshots);
        MetadataFiles leader = new(Path.Combine(cluster.Controller.Directory, "data"));
        for (int count = 0; leader.Segments.Contains(Path.Combine(leader.Log, $"{0:d20}.log")); count++)
        {
            await cluster.CreateTopicAsync($"earlier-{count}", [[1]]);
        }

        int failing = 1;
        while (await FollowAsync(cluster, failing)) failing++;

        Assert.InRange(failing, 5, int.MaxValue);
    }

    // False if the node has caught up with fewer writes.
    private static async Task<bool> FollowAsync(TestCluster cluster, int failing)
    {
        using ScratchDirectory root = new();
        Dictionary<string, string> properties = new(MetadataNode.Properties(root["data"]))
        {
            ["process.roles"] = "broker",
            ["node.id"] = "7",
            ["listeners"] = "PLAINTEXT://localhost:9092",
            ["controller.quorum.voters"] = $"{TestCluster.ControllerId}@127.0.0.1:{cluster.ControllerPort}",
        };
        MetadataNode.Format(properties);
        VoterEndpoint endpoint = new("CONTROLLER", "127.0.0.1", cluster.ControllerPort);
        VoterSet voters = new([new Voter(new ReplicaKey(TestCluster.ControllerId, DirectoryId.Zero), [endpoint], 0, 0)]);
        QuorumEndpoints endpoints = new(voters, [], "CONTROLLER", NodeSecurity.None, link: null);
        using RaftTransport transport = new(endpoints, cluster.ClusterId, 7, new(20_000, 1 << 20, 1_024));
        FaultyFileStore files = new(root["data"]);
        using MetadataNode node = MetadataNode.Open(properties, _ => files, isStarted: false);
        int writes = 0;
        files.LacksSpace = () => Interlocked.Increment(ref writes) == failing;
        files.BeforeOpen = path =>
        {
            if (!File.Exists(path) && files.LacksSpace()) throw new DiskFullException(path);
        };
        bool hasAll = false;
        node.Machine.Committing = () => hasAll |= node.Machine.Topics.Contains("earlier-0") && node.Log.StartOffset > 0;

        node.Start(transport);

        await UntilAsync(() => hasAll || node.Failure is not null, () => $"the node does not catch up after write {failing}");
        bool hasFailed = Volatile.Read(ref writes) >= failing;
        files.LacksSpace = static () => false;
        Assert.True(node.Failure is null, $"write {failing}: {node.Failure}");
        return hasFailed;
    }
}
