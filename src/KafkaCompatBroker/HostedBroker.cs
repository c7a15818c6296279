using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace KafkaCompatBroker;

// This class is the host's side of the calls, and continues on the host's pool.
#pragma warning disable RS0030

/// <summary>
/// Runs a broker as a hosted service. If the broker fails, the host reacts as to any failed background service: by default it stops. A
/// host that is disposed without a stop, as after a failed start, stops the broker then.
/// </summary>
internal sealed class HostedBroker(IOptions<KafkaBrokerOptions> options, ILoggerFactory loggers) : BackgroundService, IAsyncDisposable
{
    private readonly Lock _gate = new();
    private volatile Task<KafkaBroker>? _starting;

    /// <summary>Starts the broker if necessary: a host constructs all of its hosted services before it starts the first.</summary>
    public KafkaBroker Broker => StartOnceAsync(CancellationToken.None).GetAwaiter().GetResult();

    public bool IsServing => _starting is { IsCompletedSuccessfully: true, Result.IsRunning: true };

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await StartOnceAsync(cancellationToken).ConfigureAwait(false);
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        if (_starting is not { IsCompletedSuccessfully: true, Result: var broker }) return;
        await broker.StopAsync().ConfigureAwait(false);
        await broker.DisposeAsync().ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        base.Dispose();
        if (_starting is not { } starting) return;
        await ((Task)starting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (starting.IsCompletedSuccessfully) await starting.Result.DisposeAsync().ConfigureAwait(false);
    }

    public override void Dispose()
    {
        base.Dispose();
        if (_starting is not { } starting) return;
        Task.WaitAny(starting);
        if (starting.IsCompletedSuccessfully) starting.Result.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken) =>
        throw await Broker.Failure.WaitAsync(stoppingToken).ConfigureAwait(false);

    private Task<KafkaBroker> StartOnceAsync(CancellationToken token)
    {
        lock (_gate)
        {
            options.Value.LoggerFactory ??= loggers;
            return _starting ??= KafkaBroker.StartAsync(options.Value, token);
        }
    }
}
