using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Testing;

/// <summary>The requests of a mirror, for one topic and its first partition.</summary>
public static class MirrorCalls
{
    /// <summary>Creates a copy of the topic "orders" of the cluster "old", and waits until this broker knows it.</summary>
    public static async Task<Uuid> CreateMirrorAsync(
        this TestClient client, string name, short replicationFactor = 1, params (string Name, string Value)[] configs)
    {
        AlterMirrorsResponse.TopicResult created = await client.AlterMirrorAsync(MirrorOperation.Create, new()
        {
            Name = name,
            PartitionCount = 1,
            ReplicationFactor = replicationFactor,
            Configs = [.. configs.Select(config => new AlterMirrorsRequest.ConfigData { Name = config.Name, Value = config.Value })],
            SourceClusterId = "old",
            SourceTopic = "orders",
        });
        await Eventually.UntilAsync(async () =>
            (await client.CallAsync(new DescribeMirrorsRequest { Topics = [name] }, 0)).Topics.Length == 1);
        return created.TopicId;
    }

    public static Task StopMirrorAsync(this TestClient client, string name, Uuid topicId) =>
        client.AlterMirrorAsync(MirrorOperation.Stop, new() { Name = name, TopicId = topicId });

    /// <exception cref="InvalidOperationException">The request has failed.</exception>
    public static async Task<AlterMirrorsResponse.TopicResult> AlterMirrorAsync(
        this TestClient client, MirrorOperation operation, AlterMirrorsRequest.TopicData topic)
    {
        var response = await client.CallAsync(new AlterMirrorsRequest { Operation = (sbyte)operation, Topics = [topic] }, 0);
        return response.Topics is [{ ErrorCode: ErrorCode.None } result]
            ? result : throw new InvalidOperationException(response.ErrorMessage ?? response.Topics[0].ErrorMessage);
    }

    public static async Task<AppendMirroredResponse.PartitionResult> AppendMirroredAsync(
        this TestClient client, Uuid topicId, long expectedEnd, byte[]? batches, long logStart = -1, int timeoutMs = 15_000)
    {
        AppendMirroredRequest.PartitionData data = new() { ExpectedEndOffset = expectedEnd, Records = batches, LogStartOffset = logStart };
        var response = await client.CallAsync(
            new AppendMirroredRequest { TimeoutMs = timeoutMs, Topics = [new() { TopicId = topicId, Partitions = [data] }] }, 0);
        return response.Topics[0].Partitions[0];
    }
}
