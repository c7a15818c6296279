using System.Collections;
using System.Text;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Tools;
using KafkaCompatBroker.Tools.Tiering;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>Sends the requests of clients for one partition to one broker. The record at an offset can be predicted.</summary>
internal sealed record TestPartition(TestBroker Broker, string Topic = "tiered", int Index = 0)
{
    public const long EarliestLocal = -4;
    public const long LatestTiered = -5;
    public const long EarliestPendingUpload = -6;
    public const long ProducerId = 7;

    /// <summary>Four records fill a segment.</summary>
    public const int RecordBytes = 250_000;

    /// <summary>The timestamp at offset 0. It is recent, because producers expire by their timestamps.</summary>
    public static long StartMs { get; } = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - 60_000;

    /// <summary>The present one. Even the first comes from the clock.</summary>
    public int LeaderEpoch => Broker.Server.Metadata.Image.Topic(Topic)!.Partitions[Index].LeaderEpoch;

    public static byte[] BatchAt(long offset, RecordBatchOptions options)
    {
        RecordBatchBuilder batch = new(options);
        batch.Append(StartMs + offset, null, Encoding.ASCII.GetBytes(ValueAt(offset)));
        return batch.Build();
    }

    public static string ValueAt(long offset) => $"{offset}:".PadRight(RecordBytes, (char)('a' + (offset % 26)));

    public async Task CreateAsync(int[]? replicas = null, params (string Name, string Value)[] overrides)
    {
        Dictionary<string, string> configs = new()
        {
            ["remote.storage.enable"] = "true",
            ["segment.bytes"] = "1048576",
            ["local.retention.bytes"] = "200000",
        };
        foreach ((string name, string value) in overrides) configs[name] = value;
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = Topic,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new() { PartitionIndex = 0, BrokerIds = replicas ?? [1] }],
            Configs =
                [.. configs.Select(config => new CreateTopicsRequest.CreatableTopicConfig { Name = config.Key, Value = config.Value })],
        };
        var response = await CallAsync(new CreateTopicsRequest { TimeoutMs = 60_000, Topics = [topic] }, 7);
        Assert.True(response.Topics[0].ErrorCode == ErrorCode.None, response.Topics[0].ErrorMessage);
    }

    /// <summary>Creates the topic, with offsets 0 to 11 in three remote segments and offset 12 in a local one.</summary>
    public async Task FillAsync(int[]? replicas = null)
    {
        await CreateAsync(replicas);
        await ProduceAsync(0, 13);
        await UntilOffsetAsync(EarliestLocal, 12);
    }

    public Task AlterAsync(params (string Name, string Value)[] configs) => AlterAsync(type: 2, Topic, configs);

    public Task AlterBrokersAsync(params (string Name, string Value)[] configs) => AlterAsync(type: 4, name: "", configs);

    public Task AlterGroupAsync(string group, params (string Name, string Value)[] configs) => AlterAsync(type: 32, group, configs);

    /// <summary>Runs kafka-broker tier rebuild and returns what it printed.</summary>
    public string Rebuild(IRemoteSegmentStore store, params string[] options)
    {
        using MemoryStream output = new();
        using (ToolContext context = new(Stream.Null, output, output, new Hashtable()))
        {
            new TierCommand(_ => store).Run(["rebuild", "--bootstrap-server", $"127.0.0.1:{Broker.Port}", .. options], context);
        }

        return Encoding.UTF8.GetString(output.ToArray());
    }

    /// <summary>Writes one record a batch, with its offset as the sequence and a timestamp that grows with it.</summary>
    public async Task ProduceAsync(int from, int to)
    {
        for (int offset = from; offset < to; offset++)
        {
            RecordBatchOptions options = new() { ProducerId = ProducerId, ProducerEpoch = 0, BaseSequence = offset };
            Assert.Equal(offset, await ProduceAsync(BatchAt(offset, options)));
        }
    }

    public async Task<long> ProduceAsync(byte[] batch)
    {
        ProduceRequest request = TestRequests.Produce(Topic, Index, batch, timeoutMs: 60_000, transaction: "test");
        var response = await UntilAsync(
            async () => (await CallAsync(request, 9)).Responses[0].PartitionResponses[0],
            partition => partition.ErrorCode is not (ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownTopicOrPartition));
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        return response.BaseOffset;
    }

    public async Task<ListOffsetsResponse.ListOffsetsPartitionResponse> ListAsync(long timestamp, int replicaId = -1) =>
        (await CallAsync(new OffsetListing { ReplicaId = replicaId }.Request([new(Topic, Index)], timestamp), 11)).Topics[0].Partitions[0];

    /// <summary>After a start, the only replica first searches the store.</summary>
    public Task UntilServedAsync() =>
        UntilAsync(() => ListAsync(OffsetListing.Latest), static listed => listed.ErrorCode != ErrorCode.NotLeaderOrFollower);

    /// <summary>Waits until this broker's replica, leader or not, has an offset for a timestamp.</summary>
    public Task UntilOffsetAsync(long timestamp, long offset) => UntilAsync(
        () => ListAsync(timestamp, replicaId: -2),
        listed => listed.ErrorCode == ErrorCode.None && listed.Offset == offset,
        listed => $"{timestamp} gives {listed.Offset} ({listed.ErrorCode}) instead of {offset}");

    public async Task<FetchResponse.PartitionData> FetchAsync(
        long offset, bool isCommitted = false, int bytesMax = 1 << 20, int replicaId = -1)
    {
        FetchRequest request = new()
        {
            ReplicaId = replicaId,
            IsolationLevel = (sbyte)(isCommitted ? 1 : 0),
            SessionEpoch = -1,
            Topics = [new() { Topic = Topic,
                Partitions = [new() { Partition = Index, FetchOffset = offset, PartitionMaxBytes = bytesMax }] }],
        };
        return (await CallAsync(request, 12)).Responses[0].Partitions[0];
    }

    /// <summary>Reads the values of a range of offsets as a consumer does.</summary>
    public async Task<List<byte[]>> ConsumeAsync(long from, long to, bool isCommitted = false, int bytesMax = 1 << 20)
    {
        List<byte[]> values = [];
        while (from < to)
        {
            FetchResponse.PartitionData data = await UntilAsync(
                () => FetchAsync(from, isCommitted, bytesMax), fetched => fetched.Records is { IsEmpty: false }, fetched =>
                    $"{fetched.ErrorCode} at {from}");
            from = Take(data, from, values);
        }

        return values;
    }

    public async Task AssertRecordsAsync(int from, int to) => Assert.Equal(
        Enumerable.Range(from, to - from).Select(offset => ValueAt(offset)),
            (await ConsumeAsync(from, to)).Select(Encoding.ASCII.GetString));

    public async Task<long[]> ProducersAsync() =>
    [
        .. (await CallAsync(new DescribeProducersRequest { Topics = [new() { Name = Topic, PartitionIndexes = [Index] }] }, 0))
            .Topics[0].Partitions[0].ActiveProducers.Select(producer => producer.ProducerId).Order(),
    ];

    public async Task<TResponse> CallAsync<TResponse>(IRequestFor<TResponse> request, short version)
        where TResponse : IMessage<TResponse>
    {
        using TestClient client = await Broker.ConnectAsync();
        return await client.CallAsync(request, version);
    }

    private async Task AlterAsync(sbyte type, string name, (string Name, string Value)[] configs)
    {
        IncrementalAlterConfigsRequest request = ConfigRequests.Alter((ConfigResourceType)type, name, [.. configs]);
        var response = await CallAsync(request, 1);
        Assert.True(response.Responses[0].ErrorCode == ErrorCode.None, response.Responses[0].ErrorMessage);
    }

    private static long Take(FetchResponse.PartitionData data, long from, List<byte[]> values)
    {
        List<FetchResponse.AbortedTransaction> aborted = [.. data.AbortedTransactions ?? []];
        ReadOnlySpan<byte> bytes = data.Records!.Value.Span;
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            (long producer, long first) = (batch.ProducerId, batch.BaseOffset);
            if (batch.IsControl) aborted.RemoveAll(Covers);
            using RecordReader records = new(batch);
            while (!batch.IsControl && !(batch.IsTransactional && aborted.Exists(Covers)) && records.MoveNext())
            {
                if (records.Current.Offset >= from) values.Add(records.Current.Value.ToArray());
            }

            from = batch.NextOffset;

            bool Covers(FetchResponse.AbortedTransaction transaction) =>
                transaction.ProducerId == producer && transaction.FirstOffset <= first;
        }

        return from;
    }
}
