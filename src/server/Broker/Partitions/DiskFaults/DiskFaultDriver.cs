using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.DiskFaults;

/// <summary>
/// Sends the <see cref="DiskFaultRequests"/> to the controller, and runs everything else that is repeated while a replica has a fault. No
/// kind of work waits for another. A healthy broker in a healthy cluster sends no reports and has no timer here. Thread-safe.
/// </summary>
internal sealed class DiskFaultDriver : IDisposable
{
    // Thousands of replicas may report the same full disk, one after the other.
    private static readonly TimeSpan ReportPauseMin = TimeSpan.FromMilliseconds(20);

    private readonly PartitionHost _host;
    private readonly LogStore _logs;
    private readonly IActiveController _controller;
    private readonly Func<long> _brokerEpoch;
    private readonly TimeProvider _time;
    private readonly Func<Func<Task>, Task>? _run;
    private readonly ReplicaReports _observer;
    private readonly RepeatedWork _reports;
    private readonly RepeatedWork _assignments;
    private readonly List<(RepeatedWork Work, TimeSpan FirstPause)> _afterFaults = [];

    // Guards the assignments of _requests. Its reports are used only by the rounds of _reports.
    private readonly Lock _lock = new();
    private readonly DiskFaultRequests _requests;
    private volatile bool _mayReport;
    private volatile bool _isStarted;

    /// <summary>The last parameter is for simulations: see <see cref="RepeatedWork.Run"/>.</summary>
    public DiskFaultDriver(
        PartitionHost host, LogStore logs, IActiveController controller, Func<long> brokerEpoch, TimeProvider time,
        Func<Func<Task>, Task>? run = null)
    {
        (_host, _logs, _controller, _brokerEpoch, _time) = (host, logs, controller, brokerEpoch, time);
        _run = run;
        _observer = new(host, logs);
        _requests = new(host.BrokerId, _observer.DirectoryOf);
        _reports = new(() => _mayReport, ReportAsync, time) { Run = _run };
        _assignments = new(HasAssignments, AssignAsync, time) { Run = _run };
    }

    /// <summary>How often faults are reported and reviewed. A failed assignment is sent again after half of it.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Adds work that every fault starts, as a <see cref="RepeatedWork"/>. Call it before <see cref="Start"/>.</summary>
    public void RepeatAfterFaults(Func<bool> isNeeded, Func<CancellationToken, Task<TimeSpan>> roundAsync, TimeSpan firstPause) =>
        _afterFaults.Add((new(isNeeded, roundAsync, _time) { Run = _run }, firstPause));

    /// <summary>Begins with the latest image. Call it after the partition host has subscribed.</summary>
    public void Start(MetadataPublisher publisher)
    {
        RepeatAfterFaults(() => _host.Withdrawals.NeedsReview, ReviewAsync, Interval);
        _isStarted = true;
        _host.Withdrawals.Changed += OnFaults;
        _host.Ahead.Found += Report;
        _host.Moves.Moved += partition =>
        {
            _host.Fetchers?.Relocate(partition);
            Assign([partition.Id]);
        };
        publisher.Subscribe(image => Assign(_requests.FindMisplaced(image, image, image.TopicsById.Keys)), OnMetadata);
        if (_host.Withdrawals.NeedsReview) OnFaults([]);
        else Report();
    }

    /// <summary>Sends a report now if there is anything to report. Does not block.</summary>
    public void Report()
    {
        if (!_isStarted) return;
        _mayReport = true;
        _reports.Hurry();
        _reports.Start();
    }

    public void Dispose()
    {
        _reports.Stop();
        _assignments.Stop();
        foreach ((RepeatedWork work, _) in _afterFaults) work.Stop();
    }

    private void OnFaults(IReadOnlyList<TopicIdPartition> decided)
    {
        Assign(decided);
        Report();
        foreach ((RepeatedWork work, TimeSpan firstPause) in _afterFaults) work.Start(firstPause);
    }

    private void OnMetadata(MetadataImage before, MetadataImage image, MetadataChanges changes)
    {
        if (changes.ChangedTopics.Count > 0) _host.Withdrawals.Review();
        Assign(_requests.FindMisplaced(before, image, changes.ChangedTopics));
        bool hasNewNotes = changes.ChangedConfigs.Contains(OwnNotes.Resource);

        // Brokers often share their storage. One that is idle must find out about its own disks before it takes over from another.
        if (hasNewNotes && image.Brokers.Keys.Any(id => id != _host.BrokerId && !image.ConditionOf(id).IsWriting()))
        {
            foreach (LogDirectory directory in _logs.Directories) directory.StartProbe();
        }

        if (hasNewNotes || _logs.Directories.Any(static directory => directory.Reserve.IsReached)
            || changes.ChangedTopics.Any(id => image.Topic(id)?.Partitions.Any(ReplicaReports.IsLeaderless) == true))
        {
            Report();
        }
    }

    private async Task<TimeSpan> ReportAsync(CancellationToken token)
    {
        _mayReport = false;
        MetadataImage image = _host.Image;
        ReportReplicasRequest? request = _requests.NextReport(_observer.Observe(image), image, _brokerEpoch(), _time.MonotonicMs());
        if (request is not null) _mayReport = true;
        if (request is not null && _host.IsControllerOwn()
            && await OrNullAsync(_controller.ReportReplicasAsync(request, token)).WithoutHostPool() is { ErrorCode: ErrorCode.None })
        {
            _requests.ReportAccepted(request);
        }

        await Task.Delay(ReportPauseMin, _time, CancellationToken.None).WithoutHostPool();
        return request is null ? TimeSpan.Zero : Interval;
    }

    private bool HasAssignments()
    {
        lock (_lock) return _requests.HasAssignments;
    }

    private void Assign(IReadOnlyList<TopicIdPartition> replicas)
    {
        if (replicas.Count == 0) return;
        lock (_lock) _requests.Assign(replicas);
        _assignments.Start();
    }

    private async Task<TimeSpan> AssignAsync(CancellationToken token)
    {
        MetadataImage image = _host.Image;
        AssignReplicasToDirsRequest? request;
        lock (_lock) request = _requests.TakeAssignment(_brokerEpoch());
        if (request is null) return TimeSpan.Zero;

        if (await OrNullAsync(_controller.AssignReplicasToDirsAsync(request, token)).WithoutHostPool()
            is not { ErrorCode: ErrorCode.None } response)
        {
            lock (_lock) _requests.AssignmentFailed(request);
            return Interval / 2;
        }

        foreach (AssignReplicasToDirsResponse.DirectoryData directory in response.Directories)
        {
            if (directory.Id == Uuid.LostDirectory) _host.Withdrawals.Decided(directory, image);
        }

        return TimeSpan.Zero;
    }

    private Task<TimeSpan> ReviewAsync(CancellationToken token)
    {
        _observer.ClearEndedFaults();
        _host.Withdrawals.Review();
        return Task.FromResult(Interval);
    }

    // Whatever went wrong, the request is sent again.
    private static async Task<TResponse?> OrNullAsync<TResponse>(Task<TResponse> sending)
    {
        await sending.SuppressThrowing();
        return sending.IsCompletedSuccessfully ? sending.Result : default;
    }
}
