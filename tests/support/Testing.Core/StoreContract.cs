using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Testing;

/// <summary>What every store must do, and a segment to do it with.</summary>
public static class StoreContract
{
    public static RemoteSegmentKey Key { get; } =
        new("a-topic-7", Uuid.Parse("lZ6vvmajTWKDBUTV6SQA-Q"), 42, 100, Uuid.Parse("-dh9f8BMS4anaUnD8KWfWg"));

    public static byte[] Bytes(int count)
    {
        byte[] bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }

    public static RemoteLogSegmentMetadataRecord Record(int logBytes) => new()
    {
        RemoteLogSegmentId = Key.ToRecordId(),
        StartOffset = Key.StartOffset,
        EndOffset = 999,
        BrokerId = 2,
        MaxTimestampMs = 1000,
        EventTimestampMs = 2000,
        SegmentSizeInBytes = logBytes,
        TxnIndexEmpty = true,
        SegmentLeaderEpochs = [new() { LeaderEpoch = 0, Offset = 100 }, new() { LeaderEpoch = 3, Offset = 200 }],
    };

    public static SegmentContents Contents(byte[] log, int transactionBytes = 0) =>
        new(new MemoryContent(log), Bytes(0), Bytes(12), Bytes(10), Bytes(8), Bytes(transactionBytes));

    public static async Task<string> FailsAsync(ObjectStoreError expected, Func<Task> call)
    {
        ObjectStoreException failure = await Assert.ThrowsAsync<ObjectStoreException>(call);
        Assert.True(failure.Error == expected, $"{failure.Error}: {failure.Message}");
        return failure.Message;
    }

    public static async Task CopyReadAndDeleteAsync(IRemoteSegmentStore store, int logBytes)
    {
        byte[] log = Bytes(logBytes);
        await store.CopyAsync(Record(logBytes), Contents(log, transactionBytes: 34), default);

        byte[] read = new byte[logBytes - 7];
        await store.ReadAsync(Key, 7, read, default);
        Assert.True(read.AsSpan().SequenceEqual(log.AsSpan(7)));
        foreach ((SegmentIndexKind kind, int size) in Enum.GetValues<SegmentIndexKind>().Zip([0, 12, 10, 8, 34]))
        {
            Assert.Equal(Bytes(size), await store.ReadIndexAsync(Key, kind, default));
        }

        await FailsAsync(ObjectStoreError.Corrupt, () => store.ReadAsync(Key, logBytes - 1, new byte[2], default));
        await FailsAsync(ObjectStoreError.Corrupt, () => store.ReadAsync(Key, logBytes + 1, new byte[2], default));
        StoredSegment listed = Assert.Single(await store.ListAsync(default).ToListAsync());
        Assert.Equal((Key, logBytes, true), (listed.Key, listed.LogBytes, listed.IsComplete));
        Assert.InRange(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - listed.ModifiedMs, -60_000, 1_800_000);

        await store.DeleteAsync(Key, default);
        await store.DeleteAsync(Key, default);
        await FailsAsync(ObjectStoreError.NotFound, () => store.ReadAsync(Key, 0, read, default));
        Assert.Empty(await store.ListAsync(default).ToListAsync());
    }

    /// <summary>Content that cannot be read from a position on.</summary>
    public sealed record FailingContent(long Length, long FailsAt, Func<CancellationToken, Task> Fail) : IObjectContent
    {
        public async ValueTask ReadAsync(long position, Memory<byte> destination, CancellationToken cancellation)
        {
            if (position + destination.Length > FailsAt) await Fail(cancellation);
        }
    }
}
