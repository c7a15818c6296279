using KafkaCompatBroker.Metadata.Audit;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Node.Audit;

/// <summary>
/// Writes audit lines on a thread of its own, so that no request waits for a disk. Lines that do not fit into the queue or cannot be
/// written are dropped, and a later line says for how many events they stood. Thread-safe.
/// </summary>
internal sealed class AuditWriter
{
    // No request waits for the audit log, so only this limit keeps a stalled disk from filling the heap with lines.
    private const int QueuedBytesMax = 16 * 1024 * 1024;

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);
    private static readonly AuditLine Loss = new("loss", default, new AuditedAction("drop-lines", "audit-log"), "failure");

    private readonly int _nodeId;
    private readonly TimeProvider _time;
    private readonly Func<byte[], bool> _write;
    private readonly object _gate = new();
    private readonly Queue<(byte[] Line, long Events)> _queue = [];
    private readonly Task _writing;
    private int _queuedBytes;
    private long _dropped;
    private bool _hasWork;
    private bool _isStopping;

    /// <param name="time">Gives lines their time.</param>
    /// <param name="write">Writes one line, and returns false if that failed. It may block.</param>
    public AuditWriter(int nodeId, TimeProvider time, Func<byte[], bool> write)
    {
        _nodeId = nodeId;
        _time = time;
        _write = write;
        _writing = Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        _writing.StopNodeOnFailure();
    }

    public void Add(AuditLine line, long count = 1)
    {
        byte[] bytes = line.Encode(_time.GetUtcNow(), _nodeId, count);
        lock (_gate)
        {
            if (_queuedBytes + bytes.Length > QueuedBytesMax)
            {
                _dropped += count;
                return;
            }

            _queue.Enqueue((bytes, count));
            _queuedBytes += bytes.Length;
            Wake();
        }
    }

    /// <summary>Counts events that have no line.</summary>
    public void CountDropped(long events = 1)
    {
        lock (_gate) _dropped += events;
    }

    /// <summary>Reports dropped lines even if no further line comes.</summary>
    public void Wake()
    {
        lock (_gate)
        {
            _hasWork = true;
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Writes what is queued. A disk that stalls does not keep the node from stopping.</summary>
    public async Task StopAsync()
    {
        lock (_gate) _isStopping = true;
        Wake();
        await _writing.WaitAsync(StopTimeout, _time).SuppressThrowing();
    }

    private void Run()
    {
        for (bool isLast = false; !isLast;)
        {
            lock (_gate)
            {
                while (!_hasWork) Monitor.Wait(_gate);
                _hasWork = false;
                isLast = _isStopping;
            }

            do
            {
                ReportLoss();
            }
            while (WriteNext());
        }
    }

    private void ReportLoss()
    {
        long dropped;
        lock (_gate) dropped = _dropped;
        if (dropped == 0 || !_write(Loss.Encode(_time.GetUtcNow(), _nodeId, dropped))) return;
        lock (_gate) _dropped -= dropped;
    }

    private bool WriteNext()
    {
        (byte[] Line, long Events) next;
        lock (_gate)
        {
            if (!_queue.TryDequeue(out next)) return false;
            _queuedBytes -= next.Line.Length;
        }

        if (!_write(next.Line)) CountDropped(next.Events);
        return true;
    }
}
