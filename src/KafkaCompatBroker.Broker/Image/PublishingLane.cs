namespace KafkaCompatBroker.Broker.Image;

/// <summary>
/// The thread on which listeners process images. Creating thousands of logs takes seconds, and the quorum's thread must keep responding
/// meanwhile, or the other voters would elect a new controller.
/// </summary>
/// <param name="failed">Shuts the node down, because an image was only partly applied.</param>
internal sealed class PublishingLane(Action<Exception> failed) : IDisposable
{
    // Limits the queued images while a long log is replayed at startup.
    private const int WaitingMax = 1_000;

    // Not a BlockingCollection, which spins and yields dozens of times before each wait.
    private readonly Queue<Action> _waiting = new();
    private bool _isDisposed;
    private Thread? _thread;

    /// <summary>Queues an image. Only one thread may call it.</summary>
    public void Post(Action publication)
    {
        if (_thread is null)
        {
            _thread = new Thread(Run) { IsBackground = true, Name = "metadata-images" };
            _thread.Start();
        }

        lock (_waiting)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            while (_waiting.Count >= WaitingMax) Monitor.Wait(_waiting);
            _waiting.Enqueue(publication);
            Monitor.PulseAll(_waiting);
        }
    }

    /// <summary>Waits for what was posted.</summary>
    public void Dispose()
    {
        lock (_waiting)
        {
            _isDisposed = true;
            Monitor.PulseAll(_waiting);
        }

        _thread?.Join();
    }

    // Null when all is done.
    private Action? Take()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0 && !_isDisposed) Monitor.Wait(_waiting);
            Monitor.PulseAll(_waiting);
            return _waiting.TryDequeue(out Action? publication) ? publication : null;
        }
    }

    private void Run()
    {
        bool hasFailed = false;
        while (Take() is { } publication)
        {
            try
            {
                if (!hasFailed) publication();
            }
            catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or FormatException)
            {
                hasFailed = true;
                failed(cause);
            }
        }
    }
}
