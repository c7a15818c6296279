namespace KafkaCompatBroker.Host.Logging;

/// <summary>
/// Writes log lines on a thread of its own, so that nobody waits for a reader or a disk that has stopped. Lines that do not fit are
/// dropped, and a line in their place says how many. Thread-safe.
/// </summary>
/// <param name="write">Writes one line. It may block, and must not throw.</param>
/// <param name="describeLoss">Makes the line for a number of dropped lines.</param>
internal sealed class LineQueue(Action<byte[]> write, Func<long, byte[]> describeLoss)
{
    // About 20,000 lines: a burst about every partition of a large node.
    public const int BytesMax = 4 * 1024 * 1024;

    private readonly object _gate = new();
    private readonly Queue<(byte[] Line, TaskCompletionSource? Written)> _queue = [];
    private int _bytes;
    private long _dropped;
    private bool _hasThread;

    public void Add(byte[] line)
    {
        lock (_gate)
        {
            if (_bytes >= BytesMax || _dropped > 0) _dropped++;
            else Enqueue(line, written: null);
        }
    }

    /// <summary>Never drops the line, so the caller must wait before it adds another. An empty line waits for those before it.</summary>
    public Task WriteAsync(byte[] line)
    {
        TaskCompletionSource written = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            EnqueueLoss();
            Enqueue(line, written);
        }

        return written.Task;
    }

    private void EnqueueLoss()
    {
        if (_dropped > 0) Enqueue(describeLoss(_dropped), written: null);
        _dropped = 0;
    }

    private void Enqueue(byte[] line, TaskCompletionSource? written)
    {
        _queue.Enqueue((line, written));
        _bytes += line.Length;
        Monitor.Pulse(_gate);
        if (!_hasThread) new Thread(Run) { IsBackground = true, Name = "log" }.Start();
        _hasThread = true;
    }

    private void Run()
    {
        while (true)
        {
            (byte[] Line, TaskCompletionSource? Written) next;
            lock (_gate)
            {
                while (!_queue.TryDequeue(out next)) Monitor.Wait(_gate);
                _bytes -= next.Line.Length;
                // Not as soon as one line fits, or a slow reader would get a report after each line.
                if (_bytes <= BytesMax / 2) EnqueueLoss();
            }

            if (next.Line.Length > 0) write(next.Line);
            next.Written?.SetResult();
        }
    }
}
