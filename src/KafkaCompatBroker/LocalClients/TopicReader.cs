using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.LocalClients;

/// <summary>Reads a topic from its beginning, for one call of a test.</summary>
internal sealed class TopicReader(LocalClient client, string topic)
{
    private readonly List<PartitionCursor> _partitions = [];

    public async Task<IReadOnlyList<KafkaRecord>> ReadAsync(CancellationToken token)
    {
        await Polling.RetryAsync($"reading topic {topic}", ReadExistingAsync, token).WithoutHostPool();
        return await DecodeAsync(token).WithoutHostPool();

        async Task ReadExistingAsync()
        {
            if (!await TryReadAsync().WithoutHostPool()) throw new KafkaBrokerException($"Topic {topic} does not exist.");
        }
    }

    public async Task<IReadOnlyList<KafkaRecord>> WaitAsync(int count, TimeSpan? timeout, CancellationToken token)
    {
        await Polling.UntilAsync($"waiting for {count} record(s) in topic {topic}", CheckAsync, timeout, token).WithoutHostPool();
        return await DecodeAsync(token).WithoutHostPool();

        async Task<string?> CheckAsync()
        {
            if (!await TryReadAsync().WithoutHostPool()) return "The topic does not exist.";
            int found = _partitions.Sum(static partition => partition.Records.Count);
            return found >= count ? null : $"It has {found} committed record(s).";
        }
    }

    private Task<KafkaRecord[]> DecodeAsync(CancellationToken token) =>
        new RecordSchemas(client, topic).DecodeAsync([.. _partitions.SelectMany(static partition => partition.Records)], token);

    private async Task<bool> TryReadAsync()
    {
        if (client.Image.Topic(topic) is not { } found) return false;
        while (_partitions.Count < found.Partitions.Length) _partitions.Add(new(client, new(topic, _partitions.Count)));
        foreach (PartitionCursor partition in _partitions) await partition.ReadAsync().WithoutHostPool();
        return true;
    }
}
