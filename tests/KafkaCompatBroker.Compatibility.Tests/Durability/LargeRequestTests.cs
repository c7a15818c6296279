using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>The limits follow the heap of the process, so this node has a process of its own, with a heap of 64 MiB.</summary>
[Trait("Group", "Slow")]
public sealed class LargeRequestTests
{
    [Fact]
    public async Task Requests_that_would_fill_the_heap_fail_alone()
    {
        await using NodeCluster cluster = await NodeCluster.StartAsync(
            NodeCluster.Ours() with { Launcher = ["env", "DOTNET_GCHeapHardLimit=4000000", "DOTNET_PROCESSOR_COUNT=96"] });
        using TestClient client = await TestClient.ConnectAsync(cluster.Address(1).Port);
        await client.CallAsync(TestRequests.CreateTopic("t", 1, 1, ("compression.type", "lz4")), 7);
        await UntilAsync(async () => await ProduceAsync(Compressed(CompressionType.Gzip, 1, 10)) == ErrorCode.None);

        await AssertRefusedAsync(new OffsetFetchRequest { Topics = [new() { Name = "t", PartitionIndexes = new int[1_400_000] }] }, 1);
        DescribeConfigsRequest.DescribeConfigsResource broker = new() { ResourceType = 4, ResourceName = "1" };
        await AssertRefusedAsync(new DescribeConfigsRequest { Resources = [.. Enumerable.Repeat(broker, 2_000)] }, 4);

        // As many topics as this node has room for.
        DescribeConfigsRequest.DescribeConfigsResource topic = new() { ResourceType = 2, ResourceName = "t" };
        DescribeConfigsRequest all = new() { Resources = [.. Enumerable.Repeat(topic, 2_200)], IncludeSynonyms = true };
        Assert.Equal(2_200, (await client.CallAsync(all, 4)).Results.Count(static result => result.Configs.Length > 0));
        Assert.Equal(ErrorCode.MessageTooLarge, await ProduceAsync(Compressed(CompressionType.Gzip, 1, 40 << 20)));

        // This level asks the reader for a window of 32 MiB.
        Assert.Equal(ErrorCode.MessageTooLarge, await ProduceAsync(Compressed(CompressionType.Zstd, 20, 1 << 20, level: 20)));
        Assert.Equal(ErrorCode.None, await ProduceAsync(Compressed(CompressionType.Gzip, 1, 5 << 20)));
        Assert.Equal(ErrorCode.None, await ProduceAsync(Compressed(CompressionType.Gzip, 1, 6 << 20)));
        Assert.DoesNotContain(cluster.Node(1).Output, static line => line.Contains("OutOfMemory", StringComparison.Ordinal));

        async Task<ErrorCode> ProduceAsync(byte[] batch) =>
            (await client.CallAsync(TestRequests.Produce("t", 0, batch), 9)).Responses[0].PartitionResponses[0].ErrorCode;

        async Task AssertRefusedAsync<TResponse>(IRequestFor<TResponse> request, short version)
            where TResponse : IMessage<TResponse>
        {
            using TestClient other = await TestClient.ConnectAsync(cluster.Address(1).Port);
            await other.SendAsync(request, version);
            Assert.True(await other.IsClosedByBrokerAsync());
            string reason = $"{request.ApiKey} v{version}: it needs more than";
            await UntilAsync(() => cluster.Node(1).Output.Any(line => line.Contains(reason, StringComparison.Ordinal)));
        }
    }

    private static byte[] Compressed(CompressionType codec, int records, int valueBytes, int? level = null)
    {
        RecordBatchBuilder builder = new(new() { Codec = codec, CompressionLevel = level });
        for (int count = 0; count < records; count++) builder.Append(Batches.TimestampMs, null, new byte[valueBytes]);
        return builder.Build();
    }
}
