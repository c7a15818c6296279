namespace KafkaCompatBroker.Network;

/// <summary>
/// What all connections of one node go over, those that it accepts and those that it makes, so that a test can hold them up or break
/// them. Any thread.
/// </summary>
public sealed class NetworkLink
{
    private readonly Lock _gate = new();
    private readonly HashSet<IDisposable> _connections = [];
    private volatile TaskCompletionSource? _pause;
    private volatile bool _isCut;

    public bool IsPaused => _pause is not null;

    public bool IsCut => _isCut;

    /// <summary>Lets no byte pass. Connections stay, and nothing is lost.</summary>
    public void Pause()
    {
        lock (_gate) _pause ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    public void Resume()
    {
        lock (_gate)
        {
            TaskCompletionSource? pause = _pause;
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

    /// <summary>Has a connection disposed when the link is cut; at once when it is.</summary>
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
