using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

/// <summary>Brokers with two log directories of which one fails while they run (KIP-858).</summary>
public sealed class DirectoryFailureTests
{
    private const int Partitions = 4;

    private static readonly Dictionary<string, string> TwoDirectories = new()
    {
        ["log.dirs"] = "{directory}/one,{directory}/two",
        ["metadata.log.dir"] = "{directory}/one",
        ["min.insync.replicas"] = "1",
    };

    [Fact]
    public async Task Replicas_of_a_failed_directory_get_other_leaders_and_the_rest_stay()
    {
        await using var quorum = await TestCluster.StartVotersAsync(2, isDynamic: true, TwoDirectories);
        TestBroker first = quorum.Brokers[0];
        await first.CreateTopicAsync(TestRequests.CreateTopic("t", Enumerable.Repeat<int[]>([1, 2], Partitions)));
        using TestClient other = await quorum.Brokers[1].ConnectAsync();
        await SeeAsync(first, []);
        int[] lost = HeldIn(first, "two", "t");
        Assert.InRange(lost.Length, 1, Partitions - 1);
        await WaitAsync(other, "t", partition => partition.IsrNodes.Length == 2);

        await BreakAsync(first, "two");
        await WaitAsync(other, "t", partition => lost.Contains(partition.PartitionIndex)
            ? partition is { LeaderId: 2, OfflineReplicas: [1] } && partition.IsrNodes is [2]
            : partition is { LeaderId: 1, OfflineReplicas: [] });
    }

    [Fact]
    public async Task Followers_in_a_failed_directory_leave_the_ISR_and_rejoin_when_it_is_back()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 2, TwoDirectories);
        (TestBroker leader, TestBroker follower) = (cluster.Brokers[0], cluster.Brokers[1]);
        await cluster.CreateTopicAsync("t", [.. Enumerable.Range(0, Partitions).Select(static _ => (int[])[1, 2])]);
        using TestClient client = await leader.ConnectAsync();
        await WaitAsync(client, "t", partition => partition.IsrNodes.Length == 2);
        await SeeAsync(follower, []);
        int[] lost = HeldIn(follower, "two", "t");
        Assert.InRange(lost.Length, 1, Partitions - 1);

        await BreakAsync(follower, "two", brokerId: 2);
        await WaitAsync(client, "t", partition => lost.Contains(partition.PartitionIndex)
            ? partition is { LeaderId: 1, OfflineReplicas: [2], IsrNodes: [1] }
            : partition is { LeaderId: 1, OfflineReplicas: [], IsrNodes.Length: 2 });
        await ProduceAsync(leader, "t", lost[0], ErrorCode.None, acks: -1);

        await follower.Server.StopAsync();
        Mend(follower, "two");
        await follower.RunAsync();
        await WaitAsync(client, "t", partition => partition is { LeaderId: 1, OfflineReplicas: [], IsrNodes.Length: 2 });
        await ProduceAsync(leader, "t", lost[0], ErrorCode.None, acks: -1);
        Assert.Equal(lost, HeldIn(follower, "two", "t"));
    }

    [Fact]
    public async Task Partitions_without_another_replica_wait_for_their_directory_through_restarts()
    {
        await using TestBroker broker = await TestBroker.StartAsync(TwoDirectories);
        await broker.CreateTopicAsync(TestRequests.CreateTopic("t", Enumerable.Repeat<int[]>([1], Partitions)));
        int[] lost = HeldIn(broker, "two", "t");
        int kept = Enumerable.Range(0, Partitions).Except(lost).First();
        await ProduceAsync(broker, "t", lost[0], ErrorCode.None);

        await BreakAsync(broker, "two");
        await SeeAsync(broker, lost);
        await RefusesAsync(broker, lost[0]);
        await ProduceAsync(broker, "t", kept, ErrorCode.None);

        // The directory is still missing: the broker must not replace the log in it with an empty one.
        await broker.RestartAsync();
        await SeeAsync(broker, lost);
        await RefusesAsync(broker, lost[0]);
        await ProduceAsync(broker, "t", kept, ErrorCode.None);
        Assert.Empty(HeldIn(broker, "one", "t").Intersect(lost));

        await broker.Server.StopAsync();
        Mend(broker, "two");
        await broker.RunAsync();
        await SeeAsync(broker, []);
        Assert.Equal(1, await ProduceAsync(broker, "t", lost[0], ErrorCode.None));
    }

    [Fact]
    public async Task A_broker_shuts_down_when_all_its_log_directories_have_failed()
    {
        await using TestBroker broker = await TestBroker.StartAsync(new Dictionary<string, string>
        {
            ["log.dirs"] = "{directory}/data",
            ["metadata.log.dir"] = "{directory}/metadata",
        });
        await BreakAsync(broker, "data", isLast: true);
        Assert.Contains("data", (await broker.Server.Failure.WaitAsync(TimeSpan.FromMinutes(1))).Message, StringComparison.Ordinal);
        Mend(broker, "data");
    }

    private static async Task SeeAsync(TestBroker broker, int[] lost)
    {
        using TestClient client = await broker.ConnectAsync();
        await WaitAsync(client, "t", partition => lost.Contains(partition.PartitionIndex)
            ? partition is { LeaderId: -1, OfflineReplicas: [1] }
            : partition is { LeaderId: 1, OfflineReplicas: [] });
    }

    /// <summary>Every request for a partition in a failed directory gets KAFKA_STORAGE_ERROR.</summary>
    private static async Task RefusesAsync(TestBroker broker, int partition)
    {
        using TestClient client = await broker.ConnectAsync();
        await ProduceAsync(broker, "t", partition, ErrorCode.KafkaStorageError);
        FetchResponse fetched = await client.CallAsync(TestRequests.Fetch("t", partition, 0, 1000), 11);
        Assert.Equal(ErrorCode.KafkaStorageError, fetched.Responses[0].Partitions[0].ErrorCode);
        ListOffsetsResponse listed = await client.CallAsync(TestRequests.ListOffset("t", partition), 7);
        Assert.Equal(ErrorCode.KafkaStorageError, listed.Topics[0].Partitions[0].ErrorCode);
        DeleteRecordsResponse deleted = await client.CallAsync(
            new DeleteRecordsRequest
            {
                TimeoutMs = 10_000,
                Topics = [new() { Name = "t", Partitions = [new() { PartitionIndex = partition, Offset = 0 }] }],
            }, 2);
        Assert.Equal(ErrorCode.KafkaStorageError, deleted.Topics[0].Partitions[0].ErrorCode);
        OffsetForLeaderEpochResponse ended = await client.CallAsync(
            new OffsetForLeaderEpochRequest
            {
                ReplicaId = -2,
                Topics = [new() { Topic = "t", Partitions = [new() { Partition = partition, CurrentLeaderEpoch = -1 }] }],
            }, 4);
        Assert.Equal(ErrorCode.KafkaStorageError, ended.Topics[0].Partitions[0].ErrorCode);
    }

    // Simulates a lost disk: nothing can be created in the directory. Creates a topic so that the broker notices.
    private static async Task BreakAsync(TestBroker broker, string directory, bool isLast = false, int brokerId = 1)
    {
        string path = Path.Combine(broker.Directory, directory);
        Directory.Move(path, path + "-gone");
        File.WriteAllText(path, "");
        if (isLast) await broker.CreateTopicAsync("more");
        else await broker.CreateTopicAsync(TestRequests.CreateTopic("more", Enumerable.Repeat<int[]>([brokerId], 8)));
    }

    private static void Mend(TestBroker broker, string directory)
    {
        string path = Path.Combine(broker.Directory, directory);
        File.Delete(path);
        Directory.Move(path + "-gone", path);
    }

    private static int[] HeldIn(TestBroker broker, string directory, string topic) =>
        [.. Enumerable.Range(0, Partitions)
            .Where(partition => Directory.Exists(Path.Combine(broker.Directory, directory, $"{topic}-{partition}")))];

    private static async Task WaitAsync(TestClient client, string topic, Func<MetadataResponse.MetadataResponsePartition, bool> isRight)
    {
        await UntilAsync(
            () => client.CallAsync(new MetadataRequest { Topics = [new() { Name = topic }] }, 9),
            response => response.Topics[0].Partitions is { Length: Partitions } partitions && partitions.All(isRight),
            static response => string.Join(" | ", response.Topics[0].Partitions.Select(static partition =>
                $"{partition.PartitionIndex}: leader {partition.LeaderId}, in sync {string.Join(',', partition.IsrNodes)}, offline "
                + $"{string.Join(',', partition.OfflineReplicas)}")));
    }

    private static async Task<long> ProduceAsync(TestBroker broker, string topic, int partition, ErrorCode expected, short acks = 1)
    {
        using TestClient client = await broker.ConnectAsync();
        ProduceResponse response = await client.CallAsync(TestRequests.Produce(topic, partition, Batches.Of("x"), acks), 9);
        Assert.Equal(expected, response.Responses[0].PartitionResponses[0].ErrorCode);
        return response.Responses[0].PartitionResponses[0].BaseOffset;
    }
}
