using KafkaCompatBroker.Broker.Partitions.Directories;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>Takes a broker's <see cref="ReplicaReports"/> to the controller, one request at a time.</summary>
internal sealed class ReportSender(BrokerProcess broker)
{
    private const int IntervalMs = 100;

    private readonly ReplicaReports _reports = new(broker.Host, broker.Logs, broker.Machine.Clock);
    private bool _isRunning;

    /// <summary>Sends reports until there is nothing to report.</summary>
    public void Wake()
    {
        if (_isRunning || Next() is null) return;
        _isRunning = true;
        broker.After(0, () => broker.Spawn(SendAllAsync));
    }

    private ReportReplicasRequest? Next()
    {
        ReportReplicasRequest? request = null;
        broker.Lane.ShowingStall(() => request = _reports.Next(broker.Epoch));
        return request;
    }

    private async Task SendAllAsync()
    {
        while (Next() is { } request)
        {
            var response = await broker.History.Quorum.CallAsync(broker, (active, nowMs) => active.ReportReplicas(request, nowMs));
            if (response is { ErrorCode: ErrorCode.None }) _reports.Accepted(request);
            await broker.SleepAsync(IntervalMs);
        }

        _isRunning = false;
    }
}
