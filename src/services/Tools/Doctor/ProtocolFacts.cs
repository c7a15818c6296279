using System.Globalization;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Diagnosis;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Reassignment;
using KafkaCompatBroker.Tools.Transactions;
using static KafkaCompatBroker.Protocol.Messages.DescribeClusterResponse;

namespace KafkaCompatBroker.Tools.Doctor;

/// <summary>Gathers what Kafka's own requests tell, for nodes that do not have DescribeFindings.</summary>
/// <param name="client">The cluster.</param>
/// <param name="brokers">All brokers, fenced ones too.</param>
/// <param name="notChecked">Gets a sentence for each request that fails.</param>
internal sealed class ProtocolFacts(ClusterClient client, DescribeClusterBroker[] brokers, List<string> notChecked)
{
    private const int TopicsAtOnce = 500;

    private readonly MetadataResponse.MetadataResponseTopic[] _topics = client.Metadata("describeTopics").Topics;

    /// <param name="releases">What tells the releases of the brokers apart, by their ids.</param>
    public ClusterFacts OfCluster(IReadOnlyDictionary<int, string> releases)
    {
        bool hasController = true;
        var quorum = Try("the quorum", () => DescribeQuorum(out hasController));
        int[] voters = quorum?.CurrentVoters.ToArray(static voter => voter.ReplicaId) ?? [];
        int[] behind = quorum is null ? [] : MemberFacts.VotersBehind(quorum);
        var moves = hasController ? Try("reassignments", new ClusterMoves(client).Ongoing) : null;
        var minimums = Try("min.insync.replicas", DescribeMinimums);

        // Kafka before 4.0 does not list fenced brokers, so only their replicas show them.
        int[] ids =
        [
            .. brokers.Select(static broker => broker.BrokerId)
                .Union(_topics.SelectMany(static topic => topic.Partitions).SelectMany(static partition => partition.ReplicaNodes)),
        ];
        return new(ids.Union(voters).Order().ToArray(DescribeMember), _topics.ToArray(DescribeTopic)) { HasController = hasController };

        MemberFacts DescribeMember(int id) => new(id)
        {
            IsBroker = ids.Contains(id),
            IsFenced = ids.Contains(id) && !brokers.Any(broker => broker.BrokerId == id && !broker.IsFenced),
            Rack = brokers.FirstOrDefault(broker => broker.BrokerId == id)?.Rack,
            IsVoter = voters.Contains(id),
            IsBehind = behind.Contains(id),
            Release = releases.GetValueOrDefault(id),
        };

        TopicFacts DescribeTopic(MetadataResponse.MetadataResponseTopic topic)
        {
            var minimum = minimums?.GetValueOrDefault(topic.Name!);
            PartitionFacts[] partitions = topic.Partitions.ToArray(partition => new PartitionFacts(
                partition.LeaderId, partition.ReplicaNodes, partition.IsrNodes,
                moves?.GetValueOrDefault(new(topic.Name!, partition.PartitionIndex))?.AddingReplicas ?? []));
            return new(topic.Name!, partitions)
            {
                MinInSync = int.TryParse(minimum?.Value, CultureInfo.InvariantCulture, out int value) ? value : null,
                HasOwnMinimum = minimum?.ConfigSource == (sbyte)ConfigSource.DynamicTopic,
            };
        }
    }

    public NodeFacts OfBroker(int id, long wallClockMs)
    {
        Dictionary<string, string> properties = Try($"the properties of broker {id}", () => DescribeProperties(id)) ?? [];
        ConfigResolver resolver = new(properties);
        ConfigValues values = resolver.BrokerValues(DynamicBrokerConfigs.None);
        List<TopicPartition> led =
        [
            .. from topic in _topics
               from partition in topic.Partitions
               where partition.LeaderId == id
               select new TopicPartition(topic.Name!, partition.PartitionIndex),
        ];
        long beforeMs = wallClockMs - values.Get(TransactionDefinitions.TransactionMaxTimeoutMs);
        return new(id)
        {
            Directories = Try($"the disks of broker {id}", () => DescribeDirectories(id)) ?? [],
            Listeners = properties.Count == 0 ? [] : Try($"the listeners of broker {id}", () => Listeners(values, properties)) ?? [],
            SingleDefaults = properties.Count == 0 ? [] : SingleDefaults.Find(
                brokers.Length, property => resolver.BrokerValue(property, DynamicBrokerConfigs.None),
                name => _topics.Any(topic => topic.Name == name)),
            HangingTransactions = Try($"transactions on broker {id}", () => HangingTransactions.FindIn(client, led, id, beforeMs))
                ?.ToArray(static transaction => transaction.Partition) ?? [],
        };
    }

    private static ListenerFacts[] Listeners(ConfigValues values, Dictionary<string, string> properties) =>
        ListenerConfig.Of(values, properties).ToArray(listener =>
        {
            string? clientAuth = properties.GetValueOrDefault($"listener.name.{listener.Name.ToLowerInvariant()}.ssl.client.auth")
                ?? properties.GetValueOrDefault("ssl.client.auth");
            return new ListenerFacts(
                $"{listener.Name}://{listener.Host}:{listener.Port}", listener.IsLoopback, listener.IsController,
                listener.HasSasl || (listener.HasTls && "required".Equals(clientAuth, StringComparison.OrdinalIgnoreCase)));
        });

    private T? Try<T>(string subject, Func<T?> find)
        where T : class
    {
        try
        {
            return find();
        }
        catch (Exception problem) when (ToolFailure.Covers(problem))
        {
            notChecked.Add($"{subject}: {problem.Message}");
            return null;
        }
    }

    private DescribeQuorumResponse.PartitionData? DescribeQuorum(out bool hasController)
    {
        hasController = true;
        try
        {
            var response = client.Call(
                "describeMetadataQuorum",
                PartitionRequests.DescribeQuorum(),
                static response => (response.Topics is [{ Partitions: [var log] }] ? log.ErrorCode : response.ErrorCode, null));
            return response.Topics[0].Partitions[0];
        }
        catch (Exception cause) when (cause is TimeoutException
            or ServerErrorException { Code: ErrorCode.RequestTimedOut or ErrorCode.NotLeaderOrFollower or ErrorCode.NotController })
        {
            hasController = false;
            return null;
        }
    }

    private Dictionary<string, DescribeConfigsResponse.DescribeConfigsResourceResult> DescribeMinimums()
    {
        Dictionary<string, DescribeConfigsResponse.DescribeConfigsResourceResult> found = [];
        foreach (var some in _topics.Chunk(TopicsAtOnce))
        {
            DescribeConfigsRequest request = ConfigRequests.Describe(
                ConfigResourceType.Topic, some.Select(static topic => topic.Name!), [TopicDefinitions.MinInsyncReplicas.Name]);
            foreach (var result in client.Call("describeConfigs", request).Results)
            {
                if (result.Configs is [var minimum]) found[result.ResourceName] = minimum;
            }
        }

        if (found.Count < _topics.Length) notChecked.Add($"min.insync.replicas of {_topics.Length - found.Count} topics: it was refused");
        return found;
    }

    /// <summary>Only those that are set: a default may mean something else when it is set.</summary>
    private Dictionary<string, string> DescribeProperties(int id)
    {
        DescribeConfigsRequest request = ConfigRequests.Describe(ConfigResourceType.Broker, [$"{id}"]);
        var response = client.CallBroker("describeConfigs", id, request, ResponseErrors.First);
        return response.Results[0].Configs.Where(
            static config => config.Value is not null && config.ConfigSource != (sbyte)ConfigSource.Default)
            .ToDictionary(static config => config.Name, static config => config.Value!);
    }

    private DirectoryFacts[] DescribeDirectories(int id) => client.CallBroker(
        "describeLogDirs", id, PartitionRequests.DescribeLogDirs(partitions: []),
        static response => (response.ErrorCode, null)).Results.ToArray(DirectoryFacts.Of);
}
