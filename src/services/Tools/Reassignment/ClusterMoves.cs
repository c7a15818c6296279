using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using Ongoing = KafkaCompatBroker.Protocol.Messages.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;

namespace KafkaCompatBroker.Tools.Reassignment;

/// <summary>The current log directory of a replica and, during a move, its future one.</summary>
internal readonly record struct ReplicaDirectories(string? Current, string? Future);

/// <summary>The admin requests that describe and change the placement of replicas.</summary>
internal sealed class ClusterMoves(ClusterClient client)
{
    public Dictionary<TopicPartition, Ongoing> Ongoing() =>
        client.Call(
            "listPartitionReassignments", new ListPartitionReassignmentsRequest { TimeoutMs = client.Settings.RequestTimeoutMs },
            static response => (response.ErrorCode, response.ErrorMessage))
            .Topics.SelectMany(static topic =>
                topic.Partitions.Select(reassignment => (new TopicPartition(topic.Name, reassignment.PartitionIndex), reassignment)))
            .ToDictionary(static pair => pair.Item1, static pair => pair.reassignment);

    /// <summary>Empty with --bootstrap-controller: controllers do not serve Metadata.</summary>
    public MetadataResponse.MetadataResponseBroker[] Brokers() =>
        client.Settings.AreControllers ? [] : client.Metadata("listNodes", []).Brokers;

    /// <summary>The replicas of all partitions of topics.</summary>
    /// <exception cref="ServerErrorException">A topic does not exist.</exception>
    public Dictionary<TopicPartition, int[]> Replicas(IEnumerable<string> topics, bool mayLack = false)
    {
        Dictionary<TopicPartition, int[]> found = [];
        foreach (MetadataResponse.MetadataResponseTopic topic in client.Metadata("describeTopics", topics.Distinct()).Topics)
        {
            if (topic.ErrorCode == ErrorCode.UnknownTopicOrPartition && mayLack) continue;
            if (topic.ErrorCode == ErrorCode.UnknownTopicOrPartition)
            {
                throw new ServerErrorException(topic.ErrorCode, $"Topic {topic.Name} not found.");
            }

            if (topic.ErrorCode != ErrorCode.None) throw new ServerErrorException(topic.ErrorCode);
            foreach (MetadataResponse.MetadataResponsePartition partition in topic.Partitions)
            {
                found[new TopicPartition(topic.Name!, partition.PartitionIndex)] = partition.ReplicaNodes;
            }
        }

        return found;
    }

    /// <summary>The directories of replicas; those that a broker does not have are missing.</summary>
    public Dictionary<ReplicaPlace, ReplicaDirectories> Directories(IReadOnlyCollection<ReplicaPlace> replicas)
    {
        Dictionary<ReplicaPlace, ReplicaDirectories> found = [];
        HashSet<int> alive = [.. Brokers().Select(static broker => broker.NodeId)];
        foreach (IGrouping<int, ReplicaPlace> broker in replicas.GroupBy(static replica => replica.Broker)
            .Where(byBroker => alive.Contains(byBroker.Key)))
        {
            var request = PartitionRequests.DescribeLogDirs(broker.Select(static replica => replica.Partition));
            var described = client.CallBroker("describeReplicaLogDirs", broker.Key, request, static response => (response.ErrorCode, null));
            foreach (var (partition, directory, log) in PartitionRequests.ReplicasIn(described.Results))
            {
                ReplicaPlace place = new(partition, broker.Key);
                ReplicaDirectories known = found.GetValueOrDefault(place);
                found[place] = log.IsFutureKey ? known with { Future = directory } : known with { Current = directory };
            }
        }

        return found;
    }

    /// <summary>Starts reassignments, or cancels those whose replicas are null. Returns the errors.</summary>
    public Dictionary<TopicPartition, string> Reassign(IEnumerable<KeyValuePair<TopicPartition, int[]?>> partitions, bool mayChangeFactor)
    {
        AlterPartitionReassignmentsRequest request = PartitionRequests.Reassign(partitions);
        request.TimeoutMs = client.Settings.RequestTimeoutMs;
        request.AllowReplicationFactorChange = mayChangeFactor;
        return client.Call(
            "alterPartitionReassignments", request, static response => (response.ErrorCode, response.ErrorMessage))
            .Responses.SelectMany(static topic => topic.Partitions.Where(static partition => partition.ErrorCode != ErrorCode.None)
                .Select(partition =>
                    (new TopicPartition(topic.Name, partition.PartitionIndex),
                        new ServerErrorException(partition.ErrorCode, partition.ErrorMessage).Message)))
            .ToDictionary(static error => error.Item1, static error => error.Message);
    }

    /// <summary>Requests moves of replicas to other log directories. Returns the moves that have started.</summary>
    public List<ReplicaPlace> Move(IReadOnlyDictionary<ReplicaPlace, string> directories)
    {
        List<ReplicaPlace> begun = [];
        foreach (IGrouping<int, KeyValuePair<ReplicaPlace, string>> broker in directories.GroupBy(static move => move.Key.Broker))
        {
            AlterReplicaLogDirsRequest request = new()
            {
                Dirs = broker.GroupBy(static move => move.Value)
                    .ToArray(static directory => new AlterReplicaLogDirsRequest.AlterReplicaLogDir
                    {
                        Path = directory.Key,
                        Topics = directory.GroupBy(static move => move.Key.Partition.Topic).ToArray(static topic =>
                            new AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic
                            {
                                Name = topic.Key,
                                Partitions = topic.ToArray(static move => move.Key.Partition.Partition),
                            }),
                    }),
            };
            foreach (AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult topic in
                client.CallBroker("alterReplicaLogDirs", broker.Key,
                    request).Results)
            {
                foreach (AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult partition in topic.Partitions)
                {
                    // The caller retries until the broker has the replica.
                    if (partition.ErrorCode is ErrorCode.ReplicaNotAvailable or ErrorCode.UnknownTopicOrPartition) continue;
                    ReplicaPlace place = new(new TopicPartition(topic.TopicName, partition.PartitionIndex), broker.Key);
                    if (partition.ErrorCode != ErrorCode.None)
                    {
                        throw new ToolFailure($"Failed to alter dir for {place}") { Detail = partition.ErrorCode.Text() };
                    }

                    begun.Add(place);
                }
            }
        }

        return begun;
    }
}
