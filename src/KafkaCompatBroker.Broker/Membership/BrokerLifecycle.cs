using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Membership;

/// <summary>
/// Takes this broker through its life in the cluster: registered and fenced at its start, unfenced when its logs are ready, kept alive by
/// heartbeats, in controlled shutdown before it stops.
/// </summary>
public sealed class BrokerLifecycle(IActiveController controller, ClusterView cluster, TimeProvider time, ILogger logger) : IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LeavePause = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _stopping = new();
    private Task _heartbeats = Task.CompletedTask;
    private TaskCompletionSource _early = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _epoch = -1;
    private BrokerRegistrationRequest? _registration;

    /// <summary>The epoch of this start; -1 before it is registered.</summary>
    public long BrokerEpoch => Interlocked.Read(ref _epoch);

    /// <summary>The directories that take no new replicas now (KIP-1066).</summary>
    public Func<IReadOnlyList<Uuid>> CordonedDirectories { get; init; } = static () => [];

    /// <summary>Whether it is known that no controller can be active.</summary>
    public Func<Task<bool>> IsQuorumGone { get; init; } = static () => Task.FromResult(false);

    /// <summary>Directories that failed; null for a broker whose directories nobody watches.</summary>
    public DirectoryFailures? Failures { get; init; }

    /// <summary>
    /// Registers the broker, fenced. Tried again until the time is over: an earlier start of it may have to run out first.
    /// </summary>
    /// <exception cref="BrokerStartException">The cluster refuses this broker, or no controller answers.</exception>
    public async Task RegisterAsync(BrokerRegistrationRequest request, TimeSpan timeout, CancellationToken token)
    {
        long startedTicks = time.GetTimestamp();
        RepeatedFailures refusals = new(time);
        while (true)
        {
            string refusal;
            try
            {
                BrokerRegistrationResponse response = await controller.RegisterAsync(request, token).ConfigureAwait(false);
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
                throw new BrokerStartException($"The cluster does not register broker {cluster.NodeId}: {refusal}");
            if (refusals.IsNews("registration", refusal))
                BrokerLog.RegistrationDelayed(logger, cluster.NodeId, refusal);
            await Task.Delay(RetryPause, time, token).ConfigureAwait(false);
        }
    }

    /// <summary>The request that registers a broker.</summary>
    /// <param name="incarnationId">A random id of this start.</param>
    /// <param name="rack">broker.rack, or null.</param>
    /// <param name="endpoints">Advertised listeners.</param>
    /// <param name="logDirs">Directory ids from meta.properties.</param>
    /// <param name="previousEpoch">Epoch of the last start if it ended cleanly, else -1.</param>
    public BrokerRegistrationRequest Describe(
        Uuid incarnationId, string? rack, IReadOnlyList<NodeEndpoint> endpoints, IReadOnlyList<Uuid> logDirs, long previousEpoch) => new()
        {
            BrokerId = cluster.NodeId,
            ClusterId = cluster.ClusterId,
            IncarnationId = incarnationId,
            Listeners =
                [.. endpoints.Select(static one => new BrokerRegistrationRequest.Listener
                {
                    Name = one.Listener, Host = one.Host, Port = one.Port, SecurityProtocol = one.SecurityProtocol,
                })],
            Features =
                [.. cluster.Supported.Select(static one => new BrokerRegistrationRequest.Feature
                {
                    Name = one.Name, MinSupportedVersion = one.Lowest, MaxSupportedVersion = one.Highest,
                })],
            Rack = rack,
            LogDirs = [.. logDirs],
            PreviousBrokerEpoch = previousEpoch,
        };

    /// <summary>Lets the broker lead its partitions; completes when the controller has unfenced it.</summary>
    /// <exception cref="BrokerStartException">It never will: a twin, or a late request of an earlier start, has the id now.</exception>
    public async Task UnfenceAsync(CancellationToken token)
    {
        while (true)
        {
            try
            {
                BrokerHeartbeatResponse answer = await BeatAsync(wantsShutDown: false, token).ConfigureAwait(false);
                if (answer is { ErrorCode: ErrorCode.None, IsFenced: false }) return;
                if (answer.ErrorCode == ErrorCode.StaleBrokerEpoch)
                    throw new BrokerStartException($"Another start of broker {cluster.NodeId} has registered in the place of this one.");
            }
            catch (TimeoutException cause)
            {
                BrokerLog.HeartbeatFailed(logger, cluster.NodeId, cause.Message);
            }

            await Task.Delay(RetryPause, time, token).ConfigureAwait(false);
        }
    }

    /// <summary>Keeps the broker's session alive until the broker shuts down.</summary>
    public void KeepAlive(TimeSpan interval) => _heartbeats = KeepAliveAsync(interval, _stopping.Token);

    /// <summary>
    /// Sends heartbeats ahead of their time: to a new controller, which watches over those that it has heard, and while another broker
    /// may not stop before this one has said that it knows, and when its cordoned directories may have changed.
    /// </summary>
    public void Follow(MetadataPublisher publisher) => publisher.Subscribe((before, after, changes) =>
    {
        if (after.Epoch != before.Epoch || after.Brokers.Values.Any(static other => other.IsInControlledShutdown && !other.IsFenced)
            || changes.HasFeatureChanges || changes.ChangedConfigs.Contains(ConfigResource.Broker(cluster.NodeId)))
        {
            _ = publisher.AppliedAsync(after.Offset).ContinueWith(_ => Volatile.Read(ref _early).TrySetResult(), TaskScheduler.Default);
        }
    });

    /// <summary>Gives up leadership before the broker stops; completes when the controller lets it go, or cannot be asked.</summary>
    public async Task ShutDownAsync(CancellationToken token)
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _heartbeats.ConfigureAwait(false);
        using CancellationTokenSource givenUp = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task leaving = LeaveAsync(givenUp.Token);

        // When a whole cluster is stopped, the last nodes have nobody to hand anything to.
        while (await Task.WhenAny(leaving, Task.Delay(RetryPause, time, token)).ConfigureAwait(false) != leaving)
        {
            Task<bool> isGone = IsQuorumGone();
            if (await Task.WhenAny(leaving, isGone).ConfigureAwait(false) == leaving || !await isGone.ConfigureAwait(false)) continue;

            BrokerLog.HeartbeatFailed(logger, cluster.NodeId, "too few controllers are running");
            await givenUp.CancelAsync().ConfigureAwait(false);
            return;
        }

        await leaving.ConfigureAwait(false);
    }

    private async Task LeaveAsync(CancellationToken token)
    {
        try
        {
            while (await BeatAsync(wantsShutDown: true, token).ConfigureAwait(false) is { ShouldShutDown: false } response)
            {
                if (response.ErrorCode != ErrorCode.None)
                {
                    BrokerLog.HeartbeatFailed(logger, cluster.NodeId, response.ErrorCode.ToString());
                    return;
                }

                await Task.Delay(LeavePause, time, token).ConfigureAwait(false);
            }
        }
        catch (TimeoutException cause)
        {
            // Without a controller nobody can take over; the session runs out when there is one again.
            BrokerLog.HeartbeatFailed(logger, cluster.NodeId, cause.Message);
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
                await PauseAsync(interval, token).ConfigureAwait(false);
                if (MustTellDirectories()) await controller.RegisterAsync(_registration!, token).ConfigureAwait(false);
                BrokerHeartbeatResponse response = await BeatAsync(wantsShutDown: false, token).ConfigureAwait(false);
                if (response.ErrorCode != ErrorCode.None) BrokerLog.HeartbeatFailed(logger, cluster.NodeId, response.ErrorCode.ToString());
            }
            catch (TimeoutException cause)
            {
                BrokerLog.HeartbeatFailed(logger, cluster.NodeId, cause.Message);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }

    // The cluster keeps log directories now (KIP-858) and did not when this broker registered; tried with each heartbeat.
    private bool MustTellDirectories() => _registration is { LogDirs.Length: > 0 }
        && RecordVersions.KeepsDirectories(cluster.Image.MetadataVersion)
        && cluster.Image.Brokers.GetValueOrDefault(cluster.NodeId) is { LogDirs.IsEmpty: true };

    // Said until the controller has it; nothing when there is nothing to say, so that brokers without cordons write no record about them.
    private Uuid[]? NewCordons()
    {
        IReadOnlyList<Uuid> cordoned = CordonedDirectories();
        bool hasNone = cordoned.Count == 0
            && cluster.Image.Brokers.GetValueOrDefault(cluster.NodeId) is not { CordonedLogDirs.IsDefaultOrEmpty: false };
        return hasNone || !RecordVersions.KeepsCordons(cluster.Image.MetadataVersion) ? null : [.. cordoned];
    }

    // A directory that fails is told at once.
    private async Task PauseAsync(TimeSpan interval, CancellationToken token)
    {
        Task early = _early.Task;
        Task first = Failures is null ? early : Task.WhenAny(early, Failures.Next);
        await first.WaitAsync(interval, time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (early.IsCompleted) Volatile.Write(ref _early, new(TaskCreationOptions.RunContinuationsAsynchronously));
        token.ThrowIfCancellationRequested();
    }

    private async Task<BrokerHeartbeatResponse> BeatAsync(bool wantsShutDown, CancellationToken token)
    {
        IReadOnlyList<Uuid> failed = Failures?.Ids ?? [];
        bool isTold = false;
        try
        {
            BrokerHeartbeatResponse response = await controller.HeartbeatAsync(
                new BrokerHeartbeatRequest
                {
                    BrokerId = cluster.NodeId,
                    BrokerEpoch = BrokerEpoch,
                    CurrentMetadataOffset = cluster.Image.Offset,
                    WantShutDown = wantsShutDown,
                    OfflineLogDirs = [.. failed],
                    CordonedLogDirs = NewCordons(),
                },
                token).ConfigureAwait(false);
            isTold = response.ErrorCode == ErrorCode.None;
            return response;
        }
        finally
        {
            Failures?.Told(isTold ? failed : null);
        }
    }
}
