using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>Whole, verified batches of one segment, or an error. Dispose it when the records are not used any more.</summary>
public sealed class RemoteRead : IDisposable
{
    private readonly BlockPool? _pool;
    private byte[]? _pooled;

    internal RemoteRead(ErrorCode error) => Error = error;

    internal RemoteRead(BlockPool pool, byte[] pooled, int start, int length)
    {
        _pool = pool;
        _pooled = pooled;
        Records = pooled.AsMemory(start, length);
    }

    public ErrorCode Error { get; }

    public ReadOnlyMemory<byte> Records { get; }

    /// <summary>For a reader of committed records: the aborted transactions among them, in the order of their markers.</summary>
    public IReadOnlyList<AbortedTransaction> AbortedTransactions { get; internal set; } = [];

    /// <summary>Where the reader continues.</summary>
    internal long NextOffset { get; init; }

    internal bool HasTransactions { get; init; }

    /// <summary>For local batches that follow the remote part.</summary>
    internal static RemoteRead CopyOf(ReadOnlySpan<byte> batches, BlockPool pool)
    {
        byte[] buffer = pool.Rent(batches.Length);
        batches.CopyTo(buffer);
        long nextOffset = -1;
        int length = 0;
        for (; RecordBatchView.TryRead(batches[length..], out RecordBatchView batch) == RecordBatchStatus.Ok; length += batch.SizeInBytes)
        {
            nextOffset = batch.NextOffset;
        }

        return new RemoteRead(pool, buffer, 0, length) { NextOffset = nextOffset, HasTransactions = length > 0 };
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _pooled, null) is { } pooled) _pool?.Return(pooled);
    }
}
