using System.Runtime.CompilerServices;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>The remote log metadata is rebuilt while the leader searches the store for segments that the metadata lacks.</summary>
public sealed class RebuildRaceTests
{
    [Fact]
    public async Task Segments_that_are_listed_again_during_the_search_are_not_deleted()
    {
        using TestStore directory = new();
        using LineLog log = new();
        using DirectoryStore objects = new(directory.Path, createsRoot: false);
        using SlowListings bucket = new(objects);
        await using TestBroker broker = TestBroker.Prepare(
            directory.PropertiesWith(
                ("remote.log.storage.manager.class.name", "s3"), ("rsm.config.storage.s3.bucket.name", "segments"),
                ("rsm.config.storage.s3.region", "eu-central-1")),
            log);
        broker.UseAsBucket(bucket);
        await broker.RunAsync();
        TestPartition partition = new(broker);
        await partition.FillAsync();

        bucket.HoldListings();
        await partition.CallAsync(new DeleteTopicsRequest { TimeoutMs = 60_000, Topics = [new() { Name = RemoteLogRecords.Topic }] }, 6);
        await UntilAsync(() => bucket.HasHeldListing);
        using AivenLayout store = new(objects, prefix: "", chunkBytes: 1);
        await UntilAsync(() => partition.Rebuild(store).Contains("3 already listed", StringComparison.Ordinal));
        await partition.AssertRecordsAsync(0, 13);
        bucket.ReleaseListings();

        // The first round ends with one of these two.
        await UntilAsync(async () => await EarliestAsync() > 0
            || log.Lines.Any(static line => line.Contains("able to delete remote segments again", StringComparison.Ordinal)));
        Assert.Equal(0, await EarliestAsync());
        await partition.AssertRecordsAsync(0, 13);

        async Task<long> EarliestAsync() => (await partition.ListAsync(OffsetListing.Earliest)).Offset;
    }

    private sealed class SlowListings(IObjectStore store) : IObjectStore
    {
        private volatile TaskCompletionSource? _release;
        private volatile bool _hasHeldListing;

        public string Location => store.Location;

        public bool HasHeldListing => _hasHeldListing;

        public void HoldListings() => _release = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void ReleaseListings() => _release!.SetResult();

        public async IAsyncEnumerable<StoredObject> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellation)
        {
            if (_release is { } release)
            {
                _hasHeldListing = true;
                await release.Task.WaitAsync(cancellation);
            }

            await foreach (StoredObject stored in store.ListAsync(prefix, cancellation)) yield return stored;
        }

        public Task<bool> PutAsync(string key, IObjectContent content, CancellationToken cancellation) =>
            store.PutAsync(key, content, cancellation);

        public Task<int> ReadAsync(string key, long position, Memory<byte> destination, CancellationToken cancellation) =>
            store.ReadAsync(key, position, destination, cancellation);

        public Task<byte[]> ReadAllAsync(string key, int bytesMax, CancellationToken cancellation) =>
            store.ReadAllAsync(key, bytesMax, cancellation);

        public Task DeleteAsync(string key, CancellationToken cancellation) => store.DeleteAsync(key, cancellation);

        public Task<bool> DeleteUnfinishedAsync(string key, CancellationToken cancellation) =>
            store.DeleteUnfinishedAsync(key, cancellation);

        public void Dispose()
        {
            // The test owns the store.
        }
    }
}
