using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Memory;
using static KafkaCompatBroker.Broker.Tests.Partitions.FetchFixture;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>Three partitions of one directory have a batch that is not in the page cache.</summary>
public sealed class ColdFetchTests : IDisposable
{
    private static readonly byte[] Batch = Batches.Of(new string('x', 300_000));
    private static readonly int Size = Batch.Length;
    private static readonly MemoryPlan OfOneGibibyte = new(heapBytes: 768 << 20, processors: 2);

    private readonly FetchFixture _broker = new(partitionCount: 6, followers: [], OfOneGibibyte.LoadedRecordBytes);
    private readonly int[] _partitions;

    public ColdFetchTests()
    {
        _partitions = [.. Enumerable.Range(0, 6).Where(index => _broker.Files(index) == _broker.Files(0))];
        foreach (int index in _partitions) _broker.Append(index, [.. Batch]);
        _broker.Files(0).DuringDeviceRead = static () => Assert.Equal("disk-reads", Thread.CurrentThread.Name);
    }

    public void Dispose() => _broker.Dispose();

    [Fact]
    public async Task With_1_GiB_responses_are_full_while_50_MiB_have_not_been_sent()
    {
        List<RequestContext> unsent = [];
        for (int count = 0; count < 60; count++)
        {
            Assert.Equal([Size, Size, Size], await WithinAsync(_broker.FetchAsync(Request(1, _partitions))));
            await WithinAsync(_broker.SendAsync(Request(1, _partitions), keep: unsent.Add));
        }

        foreach (RequestContext context in unsent) context.DisposeLeases();
    }
}
