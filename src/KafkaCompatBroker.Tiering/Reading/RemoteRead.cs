using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>Whole, verified batches of one remote segment, or an error. Dispose it when the records are not used any more.</summary>
public sealed class RemoteRead : IDisposable
{
    private readonly BlockPool? _pool;
    private byte[]? _pooled;

    internal RemoteRead(ErrorCode error) => Error = error;

    internal RemoteRead(BlockPool pool, byte[] pooled, int start, int length) =>
        (_pool, _pooled, Records) = (pool, pooled, pooled.AsMemory(start, length));

    public ErrorCode Error { get; }

    public ReadOnlyMemory<byte> Records { get; }

    /// <summary>For a reader of committed records: the aborted transactions among them, in the order of their markers.</summary>
    public IReadOnlyList<AbortedTransaction> AbortedTransactions { get; internal set; } = [];

    /// <summary>Where the reader continues.</summary>
    internal long NextOffset { get; init; }

    internal bool HasTransactions { get; init; }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _pooled, null) is { } pooled) _pool?.Return(pooled);
    }
}
