using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Handlers.Balancing;

/// <summary>Reports a broker's disks to the active controller while the balancer is in use. Controllers never connect to brokers.</summary>
public sealed class DiskReporter
{
    private static readonly TimeSpan CheckPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RestingInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MovingInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly ClusterView _cluster;
    private readonly ControllerChannel _channel;
    private readonly ControllerBalancer? _local;
    private readonly LocalDisks _disks;
    private readonly TimeProvider _time;
    private readonly BalanceLoop _loop;
    private (int Controller, object? Notes, object? Brokers, long AtTicks) _last;

    /// <param name="cluster">The newest image.</param>
    /// <param name="channel">The connection to a remote controller.</param>
    /// <param name="local">The balancer of this node's controller; null when it has none.</param>
    /// <param name="disks">This broker's log directories.</param>
    /// <param name="logger">Logs rounds that fail.</param>
    public DiskReporter(
        ClusterView cluster, ControllerChannel channel, ControllerBalancer? local, LocalDisks disks, TimeProvider time, ILogger logger)
    {
        _cluster = cluster;
        _channel = channel;
        _local = local;
        _disks = disks;
        _time = time;
        _loop = new BalanceLoop(cluster, ReportIfDueAsync, time, logger);
    }

    public void Start() => _loop.Start();

    public Task StopAsync() => _loop.StopAsync();

    private async Task<TimeSpan> ReportIfDueAsync(CancellationToken token)
    {
        MetadataImage image = _cluster.Image;
        int controller = _cluster.ActiveControllerId;
        var notes = OwnNotes.Of(image);
        bool isMoving = notes.Keys.Any(static name => name.StartsWith(BalanceNotes.Move, StringComparison.Ordinal));
        bool isDue =
            controller != _last.Controller || !ReferenceEquals(notes, _last.Notes) || !ReferenceEquals(image.Brokers, _last.Brokers)
            || _time.GetElapsedTime(_last.AtTicks) >= (isMoving ? MovingInterval : RestingInterval);
        if (!isDue || controller < 0 || image.IsForeignController(controller)) return CheckPause;

        DescribeLogDirsResponse directories = _disks.Describe();
        _disks.Relieve(directories);
        ReportDisksRequest report = DiskReports.Condense(_cluster.NodeId, directories);
        ReportDisksResponse response = await _channel.CallAsync<ReportDisksRequest, ReportDisksResponse>(
            () => report, _local is null ? null : () => Task.FromResult(_local.Receive(report)), static received => received.ErrorCode,
            RequestTimeout, token).WithoutHostPool();
        if (response.ErrorCode == ErrorCode.None) _last = (controller, notes, image.Brokers, _time.GetTimestamp());
        return CheckPause;
    }
}
