using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>Puts this controller's listeners and features into the log, where brokers and administrators find them (KIP-919).</summary>
internal sealed class ControllerRegistration(IActiveController controller, ClusterView cluster, TimeProvider time, ILogger logger)
    : IDisposable
{
    private static readonly TimeSpan UpgradePause = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stopping = new();
    private readonly RepeatedFailures _failures = new(time);
    private readonly RetryPause _pause = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));

    /// <summary>Called when a response shows that the cluster has an active controller.</summary>
    public Action? FoundActiveController { get; init; }

    /// <summary>Registers in the background and retries until an active controller accepts the registration.</summary>
    /// <param name="incarnationId">A random id of this process start.</param>
    /// <param name="endpoints">Advertised listeners.</param>
    public void Start(Uuid incarnationId, IReadOnlyList<NodeEndpoint> endpoints) =>
        RegisterAsync(Describe(incarnationId, endpoints), _stopping.Token).StopNodeOnFailure();

    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
    }

    internal ControllerRegistrationRequest Describe(Uuid incarnationId, IReadOnlyList<NodeEndpoint> endpoints) => new()
    {
        ControllerId = cluster.NodeId,
        IncarnationId = incarnationId,
        Listeners =
            endpoints.ToArray(static endpoint => new ControllerRegistrationRequest.Listener
            {
                Name = endpoint.Listener,
                Host = endpoint.Host,
                Port = endpoint.Port,
                SecurityProtocol = endpoint.SecurityProtocol,
            }),
        Features =
            [.. cluster.Supported.ToArray(static feature => new ControllerRegistrationRequest.Feature
            {
                Name = feature.Name, MinSupportedVersion = feature.Lowest, MaxSupportedVersion = feature.Highest,
            }), new() { Name = OwnNodes.Feature, MaxSupportedVersion = OwnNodes.Level },
            .. DefaultReplication.DeclareAsController(cluster.Configs)],
    };

    private async Task RegisterAsync(ControllerRegistrationRequest request, CancellationToken token)
    {
        try
        {
            while (await TryAsync(request, token).WithoutHostPool() is { } pause)
            {
                await Task.Delay(pause, time, token).OnWorker().WithoutHostPool();
            }
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
    }

    /// <summary>Returns null on success, otherwise the backoff before the next attempt.</summary>
    private async Task<TimeSpan?> TryAsync(ControllerRegistrationRequest request, CancellationToken token)
    {
        try
        {
            ControllerRegistrationResponse response = await controller.RegisterControllerAsync(request, token).WithoutHostPool();
            if (response.ErrorCode is ErrorCode.None or ErrorCode.UnsupportedVersion) FoundActiveController?.Invoke();
            if (response.ErrorCode == ErrorCode.None) return null;
            // Metadata versions before 3.7 have no controller registrations; a retry succeeds after an upgrade.
            if (response.ErrorCode == ErrorCode.UnsupportedVersion) return UpgradePause;
            LogFailure(response.ErrorCode.ToString());
        }
        catch (TimeoutException cause)
        {
            LogFailure(cause.Message);
        }

        return _pause.Next();
    }

    private void LogFailure(string reason)
    {
        if (_failures.ShouldLog("registration", reason)) BrokerLog.ControllerRegistrationFailed(logger, cluster.NodeId, reason);
    }
}
