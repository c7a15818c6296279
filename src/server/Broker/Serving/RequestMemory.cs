using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>
/// The memory of one request and its response, charged before it is allocated. When the budget is spent, the request gives up all that it
/// has, waits, and is served again from its frame. So requests never wait for each other's memory, and a handler may charge only before
/// it changes state. Used by one thread at a time. It is a base class so that a request allocates no further object.
/// </summary>
/// <param name="openRequests">Those of the connection, with this one.</param>
internal abstract class RequestMemory(MemoryQueue budget, ApiKey api, int openRequests)
    : MemoryQueue.User(budget), IMemoryAccount, IDisposable
{
    // A connection has about this much without touching the budget, which suffices for a few dozen partitions.
    private const int FreeBytes = 16 * 1024;

    // Longer than the time after which clients that do not read their responses are disconnected.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(60);

    private readonly int _freeBytes = FreeBytes / Math.Max(1, openRequests);
    private long _chargedBytes;

    /// <summary>The most that one request may take.</summary>
    public long BytesMax => 2 * Queue.BytesMax;

    /// <summary>How long a fetch may wait for records. Large requests take turns when memory is short.</summary>
    public int IdleMsMax => !HoldsTurn ? int.MaxValue : Queue.HasWaiters ? 20 : 500;

    /// <summary>Set once the request may have changed state. It then gets its memory even if the budget is spent.</summary>
    protected bool MustFinish { get; set; }

    /// <exception cref="MemorySpentException">The request must wait.</exception>
    /// <exception cref="RequestTooLargeException">The request can never be served.</exception>
    public void Charge(long bytes, int elements = 0)
    {
        _chargedBytes += bytes + (elements == 0 ? 0 : (long)elements * RequestCosts.OfElement(api));
        if (_chargedBytes > HeldBytes + _freeBytes) TakeMore();
    }

    public void Dispose() => KeepOnly(0);

    /// <summary>Gives back all but these bytes. Returns whether the budget still counts any.</summary>
    protected bool KeepOnly(long bytes)
    {
        if (HeldBytes > 0) Resize(bytes <= _freeBytes ? 0 : bytes);
        return HeldBytes > 0;
    }

    /// <summary>Waits for twice of what was not enough, so that a request needs few attempts.</summary>
    protected async Task WaitForMemoryAsync(CancellationToken closed)
    {
        long bytes = Math.Min(2 * _chargedBytes, BytesMax);
        KeepOnly(0);
        Task granted = WaitAsync(bytes).WaitAsync(WaitMax, Workers.Time, closed);
        await granted.SuppressThrowing();
        if (!granted.IsCompletedSuccessfully)
        {
            Resize(0);
            closed.ThrowIfCancellationRequested();
            throw new RequestTooLargeException($"other requests have held the memory that it needs for {WaitMax.TotalSeconds} s");
        }

        _chargedBytes = 0;
        BufferPool.OfProcess.MakeRoom(bytes / 2);
    }

    private void TakeMore()
    {
        if (_chargedBytes > BytesMax)
        {
            // An Envelope still gets a response.
            _chargedBytes = 0;
            throw new RequestTooLargeException($"it needs more than the {BytesMax} bytes that one request and its response may take");
        }

        long bytes = _chargedBytes - HeldBytes;
        if (MustFinish) Resize(_chargedBytes);
        else if (!TryGrow(_chargedBytes)) throw new MemorySpentException();

        // Many small charges add up to a very large one.
        long step = MemoryPlan.OfProcess.VeryLargeBytes;
        if (!MustFinish && HeldBytes / step > (HeldBytes - bytes) / step) BufferPool.OfProcess.MakeRoom(Math.Max(bytes, step));
    }
}

/// <summary>Ends an attempt to serve a request. The request is served again when there is memory.</summary>
public sealed class MemorySpentException() : Exception("The memory for requests and responses is in use.");

/// <summary>The node has no memory for a request. Its connection is closed, because even a response of errors may not fit.</summary>
public sealed class RequestTooLargeException(string reason)
    : Exception($"{reason}. Ask for less in one request, or give the node more memory");
