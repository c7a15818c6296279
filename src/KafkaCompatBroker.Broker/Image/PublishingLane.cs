using System.Collections.Concurrent;

namespace KafkaCompatBroker.Broker.Image;

/// <summary>
/// The thread on which listeners process images. Creating thousands of logs takes seconds, and the quorum's thread must keep responding
/// meanwhile, or the other voters would elect a new controller.
/// </summary>
internal sealed class PublishingLane : IDisposable
{
    // Limits the queued images while a long log is replayed at startup.
    private const int WaitingMax = 1_000;

    private readonly BlockingCollection<Action> _waiting = new(WaitingMax);
    private readonly Thread _thread;

    /// <param name="failed">Shuts the node down, because an image was only partly applied.</param>
    public PublishingLane(Action<Exception> failed)
    {
        _thread = new Thread(() => Run(failed)) { IsBackground = true, Name = "metadata-images" };
        _thread.Start();
    }

    public void Post(Action publication) => _waiting.Add(publication);

    /// <summary>Waits for what was posted.</summary>
    public void Dispose()
    {
        _waiting.CompleteAdding();
        _thread.Join();
        _waiting.Dispose();
    }

    private void Run(Action<Exception> failed)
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
