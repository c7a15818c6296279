using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Checks;

namespace KafkaCompatBroker.Simulation.Replication.Clients;

/// <summary>Creates topics, moves replicas and leaders, deletes records, and looks at the offsets of groups.</summary>
internal sealed class Administrator(ClusterHistory history) : ClusterClient(history)
{
    public async Task CreateAsync(string topic, int partitions, bool isTiered = true)
    {
        int[]? ofAll = History.Swarm.IdlePartitions > 0 ? DrawReplicas() : null;
        var assignments = Enumerable.Range(0, partitions).Select(
            index => new CreateTopicsRequest.CreatableReplicaAssignment { PartitionIndex = index, BrokerIds = ofAll ?? DrawReplicas() });
        CreateTopicsRequest request = new()
        {
            Topics = [new() { Name = topic, NumPartitions = -1, ReplicationFactor = -1, Assignments = [.. assignments] }],
        };
        if (History.Swarm.Settings.IsTiered) request.Topics[0].Configs = TieredConfigsOf(topic, isTiered);
        CreateTopicsResponse? response = await History.Quorum.CallAsync(this, (controller, _) => controller.CreateTopics(request));
        if (response?.Topics[0].ErrorCode != ErrorCode.None) throw new InvariantViolation("Heals", $"{topic} cannot be created");
    }

    public async Task CreateCopyAsync(int partitions)
    {
        AlterMirrorsRequest.TopicData topic = new()
        {
            Name = ClusterHistory.Topic,
            PartitionCount = partitions,
            ReplicationFactor = ClusterSwarm.ReplicationFactor,
            SourceTopic = ClusterHistory.Topic,
            Configs = (History.Swarm.Settings.IsTiered ? TieredConfigsOf(ClusterHistory.Topic) : [])
                .ToArray(config => new AlterMirrorsRequest.ConfigData { Name = config.Name, Value = config.Value! }),
        };
        var response = await History.Quorum.CallAsync(
            this, (controller, wallClockMs) => controller.AlterMirrors(new() { Topics = [topic] }, wallClockMs));
        if (response is not { Topics: [{ IsCreated: true }] }) throw new InvariantViolation("Heals", "the copy cannot be created");
    }

    /// <summary>Reassigns or reorders a partition's replicas, or cancels the reassignment; then elects the preferred leaders.</summary>
    public async Task ReassignAsync()
    {
        TopicPartition name = Random.Pick(History.Partitions);
        int[]? replicas = Random.Chance(200) ? null : DrawReplicas();
        AlterPartitionReassignmentsRequest request = new()
        {
            Topics = [new() { Name = name.Topic, Partitions = [new() { PartitionIndex = name.Partition, Replicas = replicas }] }],
        };
        Tell($"reassigns {name} to [{string.Join(',', replicas ?? [])}]");
        await History.Quorum.CallAsync(this, (controller, _) => controller.AlterPartitionReassignments(request));
        await History.Quorum.CallAsync(
            this, (controller, _) => controller.ElectLeaders(new ElectLeadersRequest { TopicPartitions = null }));
    }

    public async Task DeleteRecordsAsync()
    {
        await RefreshAsync();
        TopicPartition name = Random.Pick(History.Partitions);
        if (name.Topic == RemoteLogRecords.Topic || LeaderOf(name)?.Find(name) is not { } partition) return;
        try
        {
            partition.DeleteRecordsBefore(partition.HighWatermark - Random.Next(4), out _, out _);
        }
        catch (Logs.KilledException)
        {
            // The broker has ended while it wrote the new log start offset.
        }
    }

    /// <summary>What the coordinator has in memory is what the committed log says.</summary>
    public async Task CheckOffsetsAsync()
    {
        CommittedBatches log = History.Replicas.Committed(ClusterHistory.OffsetsPartition);
        foreach (var commits in log.Visible.Where(batch => batch.Key is not null).GroupBy(batch => batch.Key!.Value).ToArray())
        {
            OffsetFetchResponse.OffsetFetchResponsePartitions found = await FetchOffsetAsync(commits.Key.Group, commits.Key.Partition);

            // Requests that the network has held back may still come.
            bool isRight = found.ErrorCode == ErrorCode.UnstableOffsetCommit || log.Visible.Any(
                batch => batch.Key == commits.Key && batch.Offset >= commits.Last().Offset && batch.Value == found.CommittedOffset);
            if (!isRight) throw new InvariantViolation("OffsetsKept", $"{found.CommittedOffset} instead of {commits.Last()}");
        }
    }

    // Local retention rolls the active segment at each check, and deletes whatever is copied.
    private CreateTopicsRequest.CreatableTopicConfig[] TieredConfigsOf(string topic, bool isTiered = true) => topic != ClusterHistory.Topic
        ? [new() { Name = "unclean.leader.election.enable", Value = "false" }]
        :
        [
            new() { Name = "remote.storage.enable", Value = isTiered ? "true" : "false" },
            new() { Name = "local.retention.bytes", Value = "0" },
            new() { Name = "retention.bytes", Value = History.Swarm.DeletesRecords ? "500" : "-1" },
        ];

    private int[] DrawReplicas() =>
        [.. Enumerable.Range(0, History.Swarm.Brokers).OrderBy(_ => Random.Next()).Take(ClusterSwarm.ReplicationFactor)];
}
