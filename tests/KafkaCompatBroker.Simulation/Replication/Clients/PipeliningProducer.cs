using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Simulation.Replication.Nodes;

namespace KafkaCompatBroker.Simulation.Replication.Clients;

/// <summary>Writes to one partition with up to five batches under way, each until it is acknowledged.</summary>
internal sealed class PipeliningProducer(ClusterHistory history, TopicPartition name) : ClusterClient(history)
{
    private const int InFlightMax = 5;

    private readonly long _producerId = history.NextNumber();
    private readonly List<int> _open = [];
    private int _sent;
    private int _sequence;
    private int _latestAcknowledged = -1;

    public async Task RunAsync()
    {
        for (bool isLast = false; !isLast; await SleepAsync(1 + Random.Exponential(130)))
        {
            // A log takes any sequence number of a producer that it does not know: nothing may overtake the first batch.
            if (_open.Count > 0 && (_latestAcknowledged < 0 || _sent - _open[0] >= InFlightMax))
            {
                if (History.IsFaulty && Random.Chance(300)) SendCarelessly();
                continue;
            }

            isLast = !History.IsFaulty;
            Spawn(SendAsync);
        }

        while (_open.Count > 0) await SleepAsync(50);
    }

    // With acks=1 and to anybody: leaders without followers take it, and logs come to differ.
    private void SendCarelessly()
    {
        byte[] batch = BatchOf(History.NextNumber(), Random.Next(1, 4), new RecordBatchOptions());
        foreach (BrokerMachine machine in History.Machines)
            _ = CallAsync(History.Serving(machine.Id), broker => broker.Requests.ProduceAsync(name, batch, acks: 1));
    }

    private async Task SendAsync()
    {
        (int number, int count, long value) = (_sent++, Random.Next(1, 4), History.NextNumber());
        byte[] batch = BatchOf(value, count, History.Swarm.IsIdempotent ? BatchSource.Of(_producerId, 0, _sequence, false) : new());
        _sequence += count;
        _open.Add(number);
        while (true)
        {
            var answer = await InsistAsync(name, broker => broker.Requests.ProduceAsync(name, batch, acks: -1), answer => answer.ErrorCode);
            Tell($"value {value} to {name}: {answer.ErrorCode} at {answer.BaseOffset}");
            if (answer.ErrorCode is not (ErrorCode.None or ErrorCode.OutOfOrderSequenceNumber))
                throw new InvariantViolation("Produce", $"{answer.ErrorCode} for value {value}");

            // A snapshot of producers holds the last batch of each only: an earlier one is refused, but it is there.
            if (answer.ErrorCode == ErrorCode.None || _latestAcknowledged > number)
            {
                History.Note(Situation.DuplicateForgotten, answer.ErrorCode != ErrorCode.None);
                History.Promises.Acknowledged(name, value, answer.BaseOffset);
                break;
            }

            await RefreshAsync();
        }

        _latestAcknowledged = Math.Max(_latestAcknowledged, number);
        _open.Remove(number);
    }
}
