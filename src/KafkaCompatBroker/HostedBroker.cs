using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace KafkaCompatBroker;

/// <summary>
/// Runs a broker as a hosted service. If the broker fails, the host reacts as to any failed background service: by default it stops.
/// </summary>
internal sealed class HostedBroker(IOptions<KafkaBrokerOptions> options, ILoggerFactory loggers) : BackgroundService
{
    private KafkaBroker? _broker;

    public KafkaBroker Broker => _broker ?? throw new InvalidOperationException("The broker starts with its host, not before.");

    public bool IsServing => _broker is { IsRunning: true };

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        options.Value.LoggerFactory ??= loggers;
        _broker = await KafkaBroker.StartAsync(options.Value, cancellationToken).ConfigureAwait(false);
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        if (_broker is null) return;
        await _broker.StopAsync().ConfigureAwait(false);
        await _broker.DisposeAsync().ConfigureAwait(false);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken) =>
        throw await Broker.Failure.WaitAsync(stoppingToken).ConfigureAwait(false);
}
