using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.Directories;

/// <summary>
/// Sends <see cref="ReplicaReports"/> to the controller: at once after a change, and then every second while there is anything to report.
/// A healthy broker in a healthy cluster sends nothing and has no timer here.
/// </summary>
internal sealed class ReplicaReporter(
    PartitionHost host, LogStore logs, IActiveController controller, Func<long> brokerEpoch, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // Thousands of replicas may report the same full disk, one after the other.
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(20);

    private readonly ReplicaReports _reports = new(host, logs, time);
    private readonly CancellationTokenSource _stopping = new();
    private Completion _woken = new();

    /// <summary>Something may have changed. Any thread; does not block.</summary>
    public void Wake() => Volatile.Read(ref _woken).TrySetResult();

    /// <summary>Starts the reports. Call it after the partition host has subscribed.</summary>
    public void Follow(MetadataPublisher publisher)
    {
        host.Withdrawals.Changed += _ => Wake();
        publisher.Subscribe(OnMetadata);
        _ = RunAsync(_stopping.Token);
    }

    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
    }

    private void OnMetadata(MetadataImage before, MetadataImage image, MetadataChanges changes)
    {
        bool hasNewNotes = changes.ChangedConfigs.Contains(OwnNotes.Resource);

        // Brokers often share their storage. One that is idle must find out about its own disks before it takes over from another.
        if (hasNewNotes && image.Brokers.Keys.Any(id => id != host.BrokerId && !image.ConditionOf(id).IsWriting()))
        {
            foreach (LogDirectory directory in logs.Directories) directory.StartProbe();
        }

        if (hasNewNotes || logs.Directories.Any(static directory => directory.Reserve.IsReached)
            || changes.ChangedTopics.Any(id => image.Topic(id)?.Partitions.Any(ReplicaReports.IsLeaderless) == true))
        {
            Wake();
        }
    }

    private async Task RunAsync(CancellationToken token)
    {
        // The thread that starts the broker must not wait for these requests.
        await Workers.Switch();
        while (!token.IsCancellationRequested)
        {
            Completion woken = new();
            Interlocked.Exchange(ref _woken, woken);
            ReportReplicasRequest? request = _reports.Next(brokerEpoch());
            if (request is not null && host.DoesControllerAcceptReports())
            {
                await SendAsync(request, token).SuppressThrowing();
            }

            await Task.Delay(PauseMin, time, token).OnWorker().SuppressThrowing();
            await woken.Task.WaitAsync(request is null ? Timeout.InfiniteTimeSpan : Interval, time, token).SuppressThrowing();
        }
    }

    private async Task SendAsync(ReportReplicasRequest request, CancellationToken token)
    {
        ReportReplicasResponse response = await controller.ReportReplicasAsync(request, token).WithoutHostPool();
        if (response.ErrorCode == ErrorCode.None) _reports.Accepted(request);
    }
}
