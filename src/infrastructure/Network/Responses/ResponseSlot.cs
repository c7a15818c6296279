using KafkaCompatBroker.Network.Requests;

namespace KafkaCompatBroker.Network.Responses;

/// <summary>
/// The place of one request in its connection's response order. It is completed once, from any thread; the response is sent when all
/// earlier slots have completed.
/// </summary>
public sealed class ResponseSlot
{
    private readonly ResponseQueue _queue;
    private ReceiveBuffer? _frameBuffer;

    internal ResponseSlot(ResponseQueue queue, ReceiveBuffer? frameBuffer, int frameBytes)
    {
        _queue = queue;
        _frameBuffer = frameBuffer;
        FrameBytes = frameBytes;
    }

    internal int FrameBytes { get; }

    internal ResponseSlot? Next { get; set; }

    internal bool IsCompleted { get; set; }

    /// <summary>Whether it and all earlier slots have completed.</summary>
    internal bool HasHadItsTurn { get; set; }

    internal ResponseFrame? Frame { get; set; }

    internal ConnectionEnd? CloseAfter { get; set; }

    /// <summary>Sets the response; null for a request that has none (acks=0).</summary>
    /// <exception cref="InvalidOperationException">The slot was completed before.</exception>
    public void Complete(ResponseFrame? frame)
    {
        ReleaseFrame();
        _queue.Complete(this, frame, null);
    }

    /// <summary>Sets the response, if any, and closes the connection once it and all earlier responses are sent.</summary>
    public void CompleteAndClose(ResponseFrame? frame, CloseReason reason, string? detail = null)
    {
        ReleaseFrame();
        _queue.Complete(this, frame, new ConnectionEnd(reason, detail));
    }

    /// <summary>
    /// Releases the request's memory before the slot completes, for a parked request that no longer reads its frame. The memory must not be
    /// touched afterwards.
    /// </summary>
    public void ReleaseFrame() => Interlocked.Exchange(ref _frameBuffer, null)?.Release();
}
