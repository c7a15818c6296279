using System.Collections.Concurrent;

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

    private readonly BlockingCollection<Action> _waiting = new(WaitingMax);
    private Thread? _thread;

    /// <summary>Queues an image. Only one thread may call it.</summary>
    public void Post(Action publication)
    {
        if (_thread is null)
        {
            _thread = new Thread(Run) { IsBackground = true, Name = "metadata-images" };
            _thread.Start();
        }

        _waiting.Add(publication);
    }

    /// <summary>Waits for what was posted.</summary>
    public void Dispose()
    {
        _waiting.CompleteAdding();
        _thread?.Join();
        _waiting.Dispose();
    }

    private void Run()
    {
        bool hasFailed = false;
        foreach (Action publication in _waiting.GetConsumingEnumerable())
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
