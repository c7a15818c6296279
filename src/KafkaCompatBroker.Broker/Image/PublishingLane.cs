using System.Collections.Concurrent;

namespace KafkaCompatBroker.Broker.Image;

/// <summary>
/// The thread on which listeners act on images. Making thousands of logs takes seconds, in which the quorum's thread must go on answering:
/// the others would elect another controller.
/// </summary>
internal sealed class PublishingLane : IDisposable
{
    // Bounds the images that are kept while a long log is read at a start.
    private const int WaitingMax = 1_000;

    private readonly BlockingCollection<Action> _waiting = new(WaitingMax);
    private readonly Thread _thread;

    /// <param name="failed">Ends the node: an image was acted on in part.</param>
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
