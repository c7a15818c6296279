using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using Ongoing = KafkaCompatBroker.Protocol.Messages.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;

namespace KafkaCompatBroker.Tools.Reassignment;

/// <summary>Where a replica lies and, while it moves to another directory, where it will.</summary>
internal readonly record struct ReplicaDirectories(string? Current, string? Future);

/// <summary>What the cluster knows and does about the places of replicas.</summary>
internal sealed class ClusterMoves(ClusterClient client)
{
    public Dictionary<TopicPartition, Ongoing> Ongoing() =>
        client.Call<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse>(
            "listPartitionReassignments", new ListPartitionReassignmentsRequest { TimeoutMs = client.Settings.RequestTimeoutMs },
            static answer => (answer.ErrorCode, answer.ErrorMessage))
            .Topics.SelectMany(static topic => topic.Partitions.Select(one => (new TopicPartition(topic.Name, one.PartitionIndex), one)))
            .ToDictionary(static one => one.Item1, static one => one.one);

    /// <summary>None where the servers are controllers: those do not tell.</summary>
    public MetadataResponse.MetadataResponseBroker[] Brokers() =>
        client.Settings.AreControllers ? [] : client.Metadata("listNodes", []).Brokers;

    /// <summary>The replicas of all partitions of topics.</summary>
    /// <exception cref="ServerErrorException">A topic is not there.</exception>
    public Dictionary<TopicPartition, int[]> Replicas(IEnumerable<string> topics, bool mayLack = false)
    {
        Dictionary<TopicPartition, int[]> found = [];
        foreach (MetadataResponse.MetadataResponseTopic topic in client.Metadata("describeTopics", topics.Distinct()).Topics)
        {
            if (topic.ErrorCode == ErrorCode.UnknownTopicOrPartition && mayLack) continue;
            if (topic.ErrorCode == ErrorCode.UnknownTopicOrPartition)
                throw new ServerErrorException(topic.ErrorCode, $"Topic {topic.Name} not found.");
            if (topic.ErrorCode != ErrorCode.None) throw new ServerErrorException(topic.ErrorCode);
            foreach (MetadataResponse.MetadataResponsePartition one in topic.Partitions)
                found[new TopicPartition(topic.Name!, one.PartitionIndex)] = one.ReplicaNodes;
        }

        return found;
    }

    /// <summary>The directories of replicas; those that a broker does not have are missing.</summary>
    public Dictionary<ReplicaPlace, ReplicaDirectories> Directories(IReadOnlyCollection<ReplicaPlace> replicas)
    {
        Dictionary<ReplicaPlace, ReplicaDirectories> found = [];
        HashSet<int> alive = [.. Brokers().Select(static one => one.NodeId)];
        foreach (IGrouping<int, ReplicaPlace> broker in replicas.GroupBy(static one => one.Broker).Where(one => alive.Contains(one.Key)))
        {
            DescribeLogDirsRequest request = new()
            {
                Topics =
                    [.. broker.GroupBy(static one => one.Partition.Topic)
                        .Select(static one => new DescribeLogDirsRequest.DescribableLogDirTopic
                {
                    Topic = one.Key, Partitions = [.. one.Select(static replica => replica.Partition.Partition)],
                })],
            };
            foreach (
                DescribeLogDirsResponse.DescribeLogDirsResult directory in client.CallBroker<DescribeLogDirsRequest,
                    DescribeLogDirsResponse>(
                "describeReplicaLogDirs", broker.Key, request, static answer => (answer.ErrorCode, null)).Results)
            {
                foreach (DescribeLogDirsResponse.DescribeLogDirsTopic topic in directory.Topics)
                {
                    foreach (DescribeLogDirsResponse.DescribeLogDirsPartition one in topic.Partitions)
                    {
                        ReplicaPlace place = new(new TopicPartition(topic.Name, one.PartitionIndex), broker.Key);
                        ReplicaDirectories known = found.GetValueOrDefault(place);
                        found[place] = one.IsFutureKey ? known with { Future = directory.LogDir }
                            : known with { Current = directory.LogDir };
                    }
                }
            }
        }

        return found;
    }

    /// <summary>Begins or, with null replicas, cancels reassignments; the errors.</summary>
    public Dictionary<TopicPartition, string> Reassign(IEnumerable<KeyValuePair<TopicPartition, int[]?>> partitions, bool mayChangeFactor)
    {
        AlterPartitionReassignmentsRequest request = new()
        {
            TimeoutMs = client.Settings.RequestTimeoutMs,
            AllowReplicationFactorChange = mayChangeFactor,
            Topics =
                [.. partitions.GroupBy(static one => one.Key.Topic)
                    .Select(static topic => new AlterPartitionReassignmentsRequest.ReassignableTopic
            {
                Name = topic.Key,
                Partitions = [.. topic.Select(static one => new AlterPartitionReassignmentsRequest.ReassignablePartition
                {
                    PartitionIndex = one.Key.Partition, Replicas = one.Value,
                })],
            })],
        };
        return client.Call<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>(
            "alterPartitionReassignments", request, static answer => (answer.ErrorCode, answer.ErrorMessage))
            .Responses.SelectMany(static topic => topic.Partitions.Where(static one => one.ErrorCode != ErrorCode.None)
                .Select(one =>
                    (new TopicPartition(topic.Name, one.PartitionIndex),
                        new ServerErrorException(one.ErrorCode, one.ErrorMessage).Message)))
            .ToDictionary(static one => one.Item1, static one => one.Message);
    }

    /// <summary>Asks brokers to move replicas to other directories; those that have begun.</summary>
    public List<ReplicaPlace> Move(IReadOnlyDictionary<ReplicaPlace, string> directories)
    {
        List<ReplicaPlace> begun = [];
        foreach (IGrouping<int, KeyValuePair<ReplicaPlace, string>> broker in directories.GroupBy(static one => one.Key.Broker))
        {
            AlterReplicaLogDirsRequest request = new()
            {
                Dirs = [.. broker.GroupBy(static one => one.Value)
                    .Select(static directory => new AlterReplicaLogDirsRequest.AlterReplicaLogDir
                {
                    Path = directory.Key,
                    Topics = [.. directory.GroupBy(static one => one.Key.Partition.Topic).Select(static topic =>
                        new AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic
                        {
                            Name = topic.Key, Partitions = [.. topic.Select(static one => one.Key.Partition.Partition)],
                        })],
                })],
            };
            foreach (AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult topic in
                client.CallBroker<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>("alterReplicaLogDirs", broker.Key,
                    request).Results)
            {
                foreach (AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult one in topic.Partitions)
                {
                    // It is asked again until the replica has arrived at that broker.
                    if (one.ErrorCode is ErrorCode.ReplicaNotAvailable or ErrorCode.UnknownTopicOrPartition) continue;
                    ReplicaPlace place = new(new TopicPartition(topic.TopicName, one.PartitionIndex), broker.Key);
                    if (one.ErrorCode != ErrorCode.None)
                        throw new ToolFailure($"Failed to alter dir for {place}") { Detail = one.ErrorCode.Text() };
                    begun.Add(place);
                }
            }
        }

        return begun;
    }
}
