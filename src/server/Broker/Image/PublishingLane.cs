using KafkaCompatBroker.Threading;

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

    private readonly DiskThreads _thread = new("metadata-images", threadsMax: 1, Timeout.Infinite);
    private readonly SemaphoreSlim _room = new(WaitingMax);
    private volatile bool _isDisposed;
    private bool _hasFailed;

    /// <summary>Queues the work for an image. The work of one thread keeps its order.</summary>
    public void Post(Action publication)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        _room.Wait();
        _thread.Start(() => Publish(publication));
    }

    /// <summary>Waits for what was posted.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        _thread.Dispose();
    }

    private void Publish(Action publication)
    {
        _room.Release();
        try
        {
            FaultPoints.Pass("metadata image");
            if (!_hasFailed) publication();
        }
        catch (Exception cause)
        {
            _hasFailed = true;
            failed(cause);
        }
    }
}
