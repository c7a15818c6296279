using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Transports;

/// <summary>
/// A simulated link under all inbound and outbound connections of one node, so that a test can pause or cut them. Thread-safe.
/// </summary>
public sealed class NetworkLink
{
    private readonly Lock _gate = new();
    private readonly HashSet<IDisposable> _connections = [];
    private volatile Completion? _pause;
    private volatile bool _isCut;

    public bool IsPaused => _pause is not null;

    public bool IsCut => _isCut;

    /// <summary>Blocks all traffic. Connections stay open, and no bytes are lost.</summary>
    public void Pause()
    {
        lock (_gate) _pause ??= new Completion();
    }

    public void Resume()
    {
        lock (_gate)
        {
            Completion? pause = _pause;
            _pause = null;
            pause?.SetResult();
        }
    }

    /// <summary>Breaks all connections, and every new one until <see cref="Mend"/>.</summary>
    public void Cut()
    {
        IDisposable[] open;
        lock (_gate)
        {
            _isCut = true;
            open = [.. _connections];
        }

        foreach (IDisposable connection in open) connection.Dispose();
    }

    public void Mend() => _isCut = false;

    /// <summary>Registers a connection to be disposed when the link is cut; at once if it is cut already.</summary>
    public void Add(IDisposable connection)
    {
        lock (_gate) _connections.Add(connection);
        if (_isCut) connection.Dispose();
    }

    public void Remove(IDisposable connection)
    {
        lock (_gate) _connections.Remove(connection);
    }

    /// <summary>Completes when bytes may pass.</summary>
    public Task PassAsync() => _pause?.Task ?? Task.CompletedTask;
}
