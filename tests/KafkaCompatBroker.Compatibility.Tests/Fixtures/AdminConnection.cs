using System.Net.Sockets;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>What an administrator can see of a topic.</summary>
internal sealed record TopicState(int Partitions, string RetentionMs);

/// <summary>
/// An admin client on one connection to one broker. It sends each request once, so a request without a response has an unknown outcome.
/// </summary>
internal sealed class AdminConnection : IDisposable
{
    private const string Retention = "retention.ms";
    private const int RequestTimeoutMs = 5_000;

    private readonly TestClient _client;

    private AdminConnection(TestClient client) => _client = client;

    /// <summary>Connects to a broker that runs.</summary>
    public static async Task<AdminConnection> OpenAsync((string Host, int Port) address) =>
        new(await TestClient.ConnectAsync(address.Port, address.Host));

    /// <summary>Connects; null when the broker does not accept, or does not within two seconds.</summary>
    public static async Task<AdminConnection?> TryOpenAsync(string host, int port)
    {
        try
        {
            return new(await TestClient.ConnectAsync(port, host).WaitAsync(TimeSpan.FromSeconds(2)));
        }
        catch (Exception refused) when (refused is SocketException or TimeoutException)
        {
            return null;
        }
    }

    public Task<ErrorCode?> CreateAsync(string topic, TopicState state) =>
        TryAsync(async () => (await _client.CallAsync(
        new CreateTopicsRequest
        {
            Topics =
            [
                new()
                {
                    Name = topic,
                    NumPartitions = state.Partitions,
                    ReplicationFactor = 1,
                    Configs = [new() { Name = Retention, Value = state.RetentionMs }],
                },
            ],
            TimeoutMs = RequestTimeoutMs,
        },
        7)).Topics.Single().ErrorCode);

    public Task<ErrorCode?> DeleteAsync(string topic) =>
        TryAsync(async () => (await _client.CallAsync(
        new DeleteTopicsRequest { Topics = [new() { Name = topic }], TimeoutMs = RequestTimeoutMs }, 6)).Responses.Single().ErrorCode);

    public Task<ErrorCode?> SetPartitionsAsync(string topic, int count) =>
        TryAsync(async () => (await _client.CallAsync(
        new CreatePartitionsRequest { Topics = [new() { Name = topic, Count = count, Assignments = null }], TimeoutMs = RequestTimeoutMs },
        3)).Results.Single().ErrorCode);

    public Task<ErrorCode?> SetRetentionAsync(string topic, string value) =>
        TryAsync(async () => (await _client.CallAsync(
            ConfigRequests.Alter(ConfigResourceType.Topic, topic, [(Retention, value)]), 1)).Responses.Single().ErrorCode);

    /// <summary>Leader and epoch of the metadata quorum; -1 while there is none.</summary>
    public async Task<(int Id, int Epoch)> LeaderAsync()
    {
        (int, int) leader = (-1, -1);
        await TryAsync(async () =>
        {
            var response = await _client.CallAsync(
                new DescribeQuorumRequest { Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [new()] }] }, 2);
            if (response.ErrorCode != ErrorCode.None) return response.ErrorCode;
            var partition = response.Topics.Single().Partitions.Single();
            if (partition.ErrorCode == ErrorCode.None) leader = (partition.LeaderId, partition.LeaderEpoch);
            return partition.ErrorCode;
        });
        return leader;
    }

    /// <summary>The brokers that are not fenced, as this broker sees them.</summary>
    public async Task<IReadOnlyList<int>> BrokersAsync()
    {
        IReadOnlyList<int> brokers = [];
        await TryAsync(async () =>
        {
            brokers =
                [.. (await _client.CallAsync(new MetadataRequest { Topics = [] }, 12)).Brokers.Select(static broker =>
                    broker.NodeId).Order()];
            return ErrorCode.None;
        });
        return brokers;
    }

    /// <summary>The partitions of a topic as this broker sees them; none if it does not know the topic or does not respond.</summary>
    public async Task<MetadataResponse.MetadataResponsePartition[]> PartitionsAsync(string topic)
    {
        MetadataResponse.MetadataResponsePartition[] partitions = [];
        await TryAsync(async () =>
        {
            partitions = (await _client.CallAsync(
                new MetadataRequest { Topics = [new() { Name = topic }], AllowAutoTopicCreation = false }, 12)).Topics.Single().Partitions;
            return ErrorCode.None;
        });
        return partitions;
    }

    /// <summary>All topics as this broker sees them; null if it does not respond.</summary>
    public async Task<Dictionary<string, TopicState>?> TopicsAsync()
    {
        Dictionary<string, TopicState>? topics = null;
        await TryAsync(async () =>
        {
            var metadata = await _client.CallAsync(new MetadataRequest { Topics = null }, 12);
            var configs = await _client.CallAsync(
                ConfigRequests.Describe(ConfigResourceType.Topic, metadata.Topics.Select(static topic => topic.Name!), [Retention]), 4);
            // A topic that was deleted between the two requests has no configs.
            var retention = configs.Results.Where(static result => result.Configs.Length == 1)
                .ToDictionary(static result => result.ResourceName, static result => result.Configs[0].Value!);
            topics = metadata.Topics.Where(topic => retention.ContainsKey(topic.Name!))
                .ToDictionary(static topic => topic.Name!, topic => new TopicState(topic.Partitions.Length, retention[topic.Name!]));
            return ErrorCode.None;
        });
        return topics;
    }

    public void Dispose() => _client.Dispose();

    private static async Task<ErrorCode?> TryAsync(Func<Task<ErrorCode>> call)
    {
        try
        {
            return await call();
        }
        catch (Exception lost) when (lost is IOException or SocketException or TimeoutException or ObjectDisposedException)
        {
            return null;
        }
    }
}
