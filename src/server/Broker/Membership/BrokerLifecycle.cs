using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Membership;

/// <summary>
/// Drives this broker's lifecycle: it registers as fenced at startup, is unfenced when its logs are ready, keeps its session with
/// heartbeats, and does a controlled shutdown before it stops.
/// </summary>
public sealed class BrokerLifecycle(
    IActiveController controller, ClusterView cluster, ReportedDirectories directories, Func<Task<bool>> isQuorumGone, TimeProvider time,
    ILogger logger) : IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LeavePause = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _stopping = new();
    private readonly RepeatedFailures _failures = new(time);
    private Task _heartbeats = Task.CompletedTask;
    private Completion _early = new();
    private long _epoch = -1;
    private BrokerRegistrationRequest? _registration;

    /// <summary>Explains a start that fails because no controller responds.</summary>
    public PeerFaults? Faults { get; init; }

    /// <summary>Whether the broker stops because the quorum has lost metadata that this node has applied.</summary>
    public Func<bool> IsAheadOfController { get; init; } = static () => false;

    /// <summary>How much memory the replicas of this broker may take now; 0 if that is unknown.</summary>
    public Func<long> PartitionBytes { get; init; } = static () => 0;

    /// <summary>The broker epoch; -1 before registration.</summary>
    public long BrokerEpoch => Interlocked.Read(ref _epoch);

    /// <summary>
    /// Registers the broker as fenced. Retries until the timeout, because the session of a previous incarnation may have to expire first.
    /// </summary>
    /// <exception cref="BrokerStartException">The cluster rejects this broker, or no controller responds.</exception>
    public async Task RegisterAsync(BrokerRegistrationRequest request, TimeSpan timeout, CancellationToken token)
    {
        long startedTicks = time.GetTimestamp();
        while (true)
        {
            string refusal;
            try
            {
                BrokerRegistrationResponse response = await controller.RegisterAsync(request, token).WithoutHostPool();
                if (response.ErrorCode == ErrorCode.None)
                {
                    _registration = request;
                    Interlocked.Exchange(ref _epoch, response.BrokerEpoch);
                    return;
                }

                refusal = response.ErrorCode.ToString();
            }
            catch (TimeoutException cause)
            {
                refusal = cause.Message;
            }

            if (time.GetElapsedTime(startedTicks) >= timeout)
            {
                string causes = string.Concat(Faults?.FindCurrent().Select(static fault => $"\nCannot use {fault.Text}") ?? []);
                throw new BrokerStartException($"The cluster does not register broker {cluster.NodeId}: {refusal}{causes}");
            }

            if (_failures.ShouldLog("registration", refusal)) BrokerLog.RegistrationDelayed(logger, cluster.NodeId, refusal);
            await Task.Delay(RetryPause, time, token).OnWorker().WithoutHostPool();
        }
    }

    /// <summary>Builds the registration request.</summary>
    /// <param name="incarnationId">A random id of this process start.</param>
    /// <param name="rack">broker.rack, or null.</param>
    /// <param name="endpoints">Advertised listeners.</param>
    /// <param name="logDirs">Directory ids from meta.properties.</param>
    /// <param name="previousEpoch">The previous broker epoch if that run shut down cleanly, otherwise -1.</param>
    public BrokerRegistrationRequest Describe(
        Uuid incarnationId, string? rack, IReadOnlyList<NodeEndpoint> endpoints, IReadOnlyList<Uuid> logDirs, long previousEpoch) => new()
        {
            BrokerId = cluster.NodeId,
            ClusterId = cluster.ClusterId,
            IncarnationId = incarnationId,
            Listeners =
                endpoints.ToArray(static endpoint => new BrokerRegistrationRequest.Listener
                {
                    Name = endpoint.Listener,
                    Host = endpoint.Host,
                    Port = endpoint.Port,
                    SecurityProtocol = endpoint.SecurityProtocol,
                }),
            Features =
                [.. cluster.Supported.ToArray(static feature => new BrokerRegistrationRequest.Feature
                {
                    Name = feature.Name, MinSupportedVersion = feature.Lowest, MaxSupportedVersion = feature.Highest,
                }), new() { Name = OwnNodes.Feature, MaxSupportedVersion = OwnNodes.Level },
                .. DefaultReplication.DeclareAsBroker(cluster.Configs),
                .. AclGroupProperties.AreSetIn(cluster.Configs.StaticConfigs)
                    ? [new() { Name = OwnNodes.GroupsFeature, MaxSupportedVersion = 1 }] : (BrokerRegistrationRequest.Feature[])[]],
            Rack = rack,
            LogDirs = [.. logDirs],
            PreviousBrokerEpoch = previousEpoch,
        };

    /// <summary>Sends heartbeats until the controller has unfenced the broker, which may then lead partitions.</summary>
    /// <exception cref="BrokerStartException">
    /// The broker id was taken over, by another process or by a delayed request of a previous incarnation.
    /// </exception>
    public async Task UnfenceAsync(CancellationToken token)
    {
        while (true)
        {
            try
            {
                BrokerHeartbeatResponse response = await SendHeartbeatAsync(wantsShutDown: false, token).WithoutHostPool();
                if (response is { ErrorCode: ErrorCode.None, IsFenced: false }) return;
                if (response.ErrorCode == ErrorCode.StaleBrokerEpoch)
                {
                    throw new BrokerStartException($"Another incarnation of broker {cluster.NodeId} has replaced this registration.");
                }
            }
            catch (TimeoutException cause)
            {
                LogHeartbeatFailure(cause.Message);
            }

            await Task.Delay(RetryPause, time, token).OnWorker().WithoutHostPool();
        }
    }

    /// <summary>Keeps the broker's session alive until the broker shuts down.</summary>
    public void KeepAlive(TimeSpan interval) => (_heartbeats = KeepAliveAsync(interval, _stopping.Token)).StopNodeOnFailure();

    /// <summary>
    /// Sends a heartbeat early in three cases: a new controller is active (it only watches brokers it has heard from), another broker's
    /// controlled shutdown or withdrawal waits for this broker's metadata offset, or its cordons or its memory may have changed.
    /// </summary>
    public void SubscribeTo(MetadataPublisher publisher) => publisher.Subscribe((before, after, changes) =>
    {
        if (after.Epoch != before.Epoch || after.Brokers.Values.Any(static other => other.IsInControlledShutdown && !other.IsFenced)
            || (changes.ChangedConfigs.Contains(OwnNotes.Resource) && after.Brokers.Keys.Any(id => !after.ConditionOf(id).IsWriting()))
            || changes.HasFeatureChanges || changes.ChangedConfigs.Contains(ConfigResource.Broker(cluster.NodeId))
            || changes.ChangedConfigs.Contains(ConfigResource.AllBrokers))
        {
            publisher.AppliedAsync(after.Offset).Then(() => Volatile.Read(ref _early).TrySetResult());
        }
    });

    /// <summary>Performs a controlled shutdown; completes when the controller allows the broker to stop, or cannot be reached.</summary>
    public async Task ShutDownAsync(CancellationToken token)
    {
        await _stopping.CancelOnWorkerAsync().WithoutHostPool();
        await _heartbeats.WithoutHostPool();
        using CancellationTokenSource givenUp = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task leaving = LeaveAsync(givenUp.Token);

        // When the whole cluster is stopped, the last nodes have no quorum that could move their leaderships.
        while (await Task.WhenAny(leaving, Task.Delay(RetryPause, time, token).OnWorker()).WithoutHostPool() != leaving)
        {
            Task<bool> isGone = isQuorumGone();
            if (await Task.WhenAny(leaving, isGone).WithoutHostPool() == leaving || !await isGone.WithoutHostPool()) continue;

            LogHeartbeatFailure("too few controllers are running");
            await givenUp.CancelOnWorkerAsync().WithoutHostPool();
            return;
        }

        await leaving.WithoutHostPool();
    }

    private async Task LeaveAsync(CancellationToken token)
    {
        try
        {
            while (await SendHeartbeatAsync(wantsShutDown: true, token).WithoutHostPool() is { ShouldShutDown: false } response)
            {
                if (response.ErrorCode != ErrorCode.None)
                {
                    LogHeartbeatFailure(response.ErrorCode.ToString());
                    return;
                }

                await Task.Delay(LeavePause, time, token).OnWorker().WithoutHostPool();
            }
        }
        catch (TimeoutException cause)
        {
            // Without a controller no leadership can move. The session expires when a controller is active again.
            LogHeartbeatFailure(cause.Message);
        }
    }

    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
    }

    private async Task KeepAliveAsync(TimeSpan interval, CancellationToken token)
    {
        while (!token.IsCancellationRequested)
        {
            try
            {
                await PauseAsync(interval, token).WithoutHostPool();
                FaultPoints.Pass("heartbeat");
                if (MustRegisterDirectories()) await controller.RegisterAsync(_registration!, token).WithoutHostPool();
                BrokerHeartbeatResponse response = await SendHeartbeatAsync(wantsShutDown: false, token).WithoutHostPool();
                if (response.ErrorCode != ErrorCode.None) LogHeartbeatFailure(response.ErrorCode.ToString());
            }
            catch (TimeoutException cause)
            {
                LogHeartbeatFailure(cause.Message);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }

    private void LogHeartbeatFailure(string reason)
    {
        if (_failures.ShouldLog("heartbeat", reason)) BrokerLog.HeartbeatFailed(logger, cluster.NodeId, reason);
    }

    // Whether the metadata version supports log directories now (KIP-858) but did not at registration. Checked before each heartbeat.
    private bool MustRegisterDirectories() => _registration is { LogDirs.Length: > 0 }
        && RecordVersions.KeepsDirectories(cluster.Image.MetadataVersion)
        && cluster.Image.Brokers.GetValueOrDefault(cluster.NodeId) is { LogDirs.IsEmpty: true };

    // The cordoned directories for a heartbeat. Null if neither this broker nor its registration has any, so that brokers without cordons
    // cause no record about them.
    private Uuid[]? NewCordons()
    {
        IReadOnlyList<Uuid> cordoned = directories.Cordoned();
        bool hasNone = cordoned.Count == 0
            && cluster.Image.Brokers.GetValueOrDefault(cluster.NodeId) is not { CordonedLogDirs.IsDefaultOrEmpty: false };
        return hasNone || !RecordVersions.KeepsCordons(cluster.Image.MetadataVersion) ? null : [.. cordoned];
    }

    // A directory failure ends the pause, so that it is reported at once.
    private async Task PauseAsync(TimeSpan interval, CancellationToken token)
    {
        Task early = _early.Task;

        // The delay is one of the tasks, because a WhenAny that never completes stays attached to the long-lived ones.
        await Task.WhenAny(early, directories.Failures?.Next ?? early, Task.Delay(interval, time, token).OnWorker()).WithoutHostPool();
        if (early.IsCompleted) Volatile.Write(ref _early, new());
        token.ThrowIfCancellationRequested();
    }

    private async Task<BrokerHeartbeatResponse> SendHeartbeatAsync(bool wantsShutDown, CancellationToken token)
    {
        IReadOnlyList<Uuid> failed = directories.Failures?.Ids ?? [];
        bool isReported = false;
        try
        {
            BrokerHeartbeatResponse response = await controller.HeartbeatAsync(
                new BrokerHeartbeatRequest
                {
                    BrokerId = cluster.NodeId,
                    BrokerEpoch = BrokerEpoch,
                    CurrentMetadataOffset = wantsShutDown && IsAheadOfController() ? MetadataController.AheadOffset : cluster.Image.Offset,
                    WantShutDown = wantsShutDown,
                    OfflineLogDirs = [.. failed],
                    CordonedLogDirs = NewCordons(),
                    PartitionMemoryBytes = PartitionBytes(),
                },
                token).WithoutHostPool();
            isReported = response.ErrorCode == ErrorCode.None;
            return response;
        }
        finally
        {
            directories.Failures?.MarkReported(isReported ? failed : null);
        }
    }
}
