using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Membership;

/// <summary>
/// Tracks failed log directories for the controller (KIP-858); heartbeats report them until the node stops. The node shuts down if no
/// directory is left, or if a failure cannot be reported within log.dir.failure.timeout.ms, since clients would keep waiting for unreadable
/// replicas.
/// </summary>
public sealed class DirectoryFailures
{
    private readonly LogStore _logs;
    private readonly IReadOnlyList<string> _dataDirectories;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;
    private readonly Action<Exception> _giveUp;
    private readonly Lock _lock = new();
    private readonly HashSet<Uuid> _reported = [];
    private long? _unreportedSince;
    private Completion _failed = new();

    /// <param name="logs">The directories.</param>
    /// <param name="dataDirectories">The directories of log.dirs; the metadata log may have a separate one.</param>
    /// <param name="timeout">log.dir.failure.timeout.ms.</param>
    /// <param name="giveUp">Shuts the node down; may be called more than once.</param>
    public DirectoryFailures(
        LogStore logs, IReadOnlyList<string> dataDirectories, TimeSpan timeout, TimeProvider time, Action<Exception> giveUp)
    {
        _logs = logs;
        _dataDirectories = dataDirectories;
        _timeout = timeout;
        _time = time;
        _giveUp = giveUp;
        logs.DirectoryFailed += OnFailed;
    }

    /// <summary>Completes when another directory fails.</summary>
    public Task Next
    {
        get
        {
            lock (_lock) return _failed.Task;
        }
    }

    /// <summary>Ids of the directories that failed; those that failed before they could be identified have none.</summary>
    /// <remarks>After an unexpected failure of the node all directories are fenced, although no disk has failed.</remarks>
    public IReadOnlyList<Uuid> Ids => Supervisor.Current.Failure is not null ? []
        : _logs.Directories.Where(static directory => directory.IsOffline && directory.Id != Uuid.Zero)
            .ToArray(static directory => directory.Id);

    /// <summary>Records the failed directories that the controller has acknowledged; null if the heartbeat failed.</summary>
    public void MarkReported(IReadOnlyList<Uuid>? ids)
    {
        lock (_lock)
        {
            if (ids is not null) _reported.UnionWith(ids);
            if (Ids.All(_reported.Contains))
            {
                _unreportedSince = null;
            }
            else if (_unreportedSince is not { } since)
            {
                _unreportedSince = _time.GetTimestamp();
            }
            else if (_time.GetElapsedTime(since) >= _timeout)
            {
                _giveUp(new TimeoutException(
                    $"A log directory failure could not be reported to a controller within {_timeout.TotalMilliseconds} ms."));
            }
        }
    }

    private void OnFailed()
    {
        Completion failed;
        lock (_lock)
        {
            _unreportedSince ??= _time.GetTimestamp();
            failed = _failed;
            _failed = new();
        }

        failed.TrySetResult();
        LogDirectory[] data = [.. _logs.Directories.Where(directory => _dataDirectories.Contains(directory.Path))];
        if (data.All(static directory => directory.IsOffline)) _giveUp(data[0].Failure!);
    }
}
