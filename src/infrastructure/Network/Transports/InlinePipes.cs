using System.Buffers;
using System.IO.Pipelines;

namespace KafkaCompatBroker.Network.Transports;

/// <summary>
/// Makes the pipes of connections. Each end continues on the thread of the other, because a hand-off to the thread pool costs more than
/// most requests. A flush completes only when the reader has examined every byte, so a pipe never becomes a queue.
/// </summary>
internal static class InlinePipes
{
    private static readonly PipeOptions WithSharedPool = OptionsWith(null);

    public static Pipe Create(MemoryPool<byte>? pool = null) => new(pool is null ? WithSharedPool : OptionsWith(pool));

    /// <summary>
    /// Called by the writer when it has rented a segment and received nothing. Only the reader can return a segment, so it is woken with
    /// an empty result; otherwise an idle connection would keep the segment.
    /// </summary>
    public static void ReturnEmptySegment(Pipe pipe)
    {
        // The previous flush has completed, so a flush of no bytes completes at once.
        ValueTask<FlushResult> flush = pipe.Writer.FlushAsync();
        if (flush.IsCompleted) flush.GetAwaiter().GetResult();
        pipe.Reader.CancelPendingRead();
    }

    private static PipeOptions OptionsWith(MemoryPool<byte>? pool) => new(
        pool, PipeScheduler.Inline, PipeScheduler.Inline, pauseWriterThreshold: 1, resumeWriterThreshold: 1,
        useSynchronizationContext: false);
}
