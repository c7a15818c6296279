using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Simulation.Replication.Nodes;

namespace KafkaCompatBroker.Simulation.Replication.Clients;

/// <summary>
/// Writes to one partition as Kafka's Java producer does. Five requests may be in flight to each broker, so new batches go to a new leader
/// while the old one has not responded yet. A retry waits until all earlier batches are acknowledged, and holds back new ones. Only a
/// response without an error ends a batch, and the history does not end before all of them have one.
/// </summary>
internal sealed class PipeliningProducer(ClusterHistory history, TopicPartition name) : ClusterClient(history)
{
    private const int InFlightMax = 5;
    private const int RetryBackoffMs = 20;

    private readonly long _producerId = history.NextNumber();
    private readonly List<Batch> _unacknowledged = [];
    private readonly Dictionary<int, Task<bool>> _lastRequests = [];
    private int _backlog;
    private int _sent;
    private int _sequence;
    private int _latestAcknowledged = -1;

    private int Leader => PlacementOf(name)?.Leader ?? -1;

    public async Task RunAsync()
    {
        Spawn(FollowLeaderAsync);
        for (bool isLast = false; !isLast; await SleepAsync(1 + Random.Exponential(130)))
        {
            isLast = !History.IsFaulty;
            if (_backlog > 0 && !isLast && Random.Chance(300)) SendCarelessly();
            _backlog = Math.Max(_backlog, 1);
            Drain();
        }

        while (_backlog > 0 || _unacknowledged.Count > 0) await SleepAsync(50);
    }

    // A real producer also learns of a new leader from the errors of its other partitions.
    private async Task FollowLeaderAsync()
    {
        while (true)
        {
            int before = Leader;
            await RefreshAsync();

            // Most histories stay short: a burst comes only when it can get ahead of a batch that is in flight to the old leader.
            if (Leader != before && History.IsFaulty && _unacknowledged.Exists(batch => batch.InFlightTo is not null))
            {
                _backlog = 2 * InFlightMax;
            }

            Drain();
        }
    }

    private void Drain()
    {
        if (Leader < 0 || _unacknowledged.Count(batch => batch.InFlightTo == Leader) >= InFlightMax) return;
        if (_unacknowledged.Exists(batch => batch.InFlightTo is null))
        {
            if (_unacknowledged[0] is { InFlightTo: null } first && first.RetryAtMs <= History.Timeline.NowMs) Send(first);
            return;
        }

        // A log accepts any first sequence of a producer that it does not know, so the first batch goes alone.
        if (_backlog == 0 || (_latestAcknowledged < 0 && _unacknowledged.Count > 0)) return;

        (int count, long value) = (Random.Next(1, 4), History.NextNumber());
        RecordBatchOptions options = History.Swarm.IsIdempotent ? BatchSource.Of(_producerId, 0, _sequence, false) : new();
        _unacknowledged.Add(new Batch(_sent++, value, BatchOf(value, count, options)));
        _sequence += count;
        Send(_unacknowledged[^1]);

        // Unlike a connection, the simulated network reorders requests that are sent close together.
        if (--_backlog > 0) After(2 * History.Swarm.DelayMs, Drain);
    }

    private void Send(Batch batch)
    {
        History.Note(Situation.InFlightToTwoLeaders, _unacknowledged.Exists(other => other.InFlightTo is { } broker && broker != Leader));
        batch.InFlightTo = Leader;

        // A task with two waiters would continue one of them on the thread pool, so the next request waits for a task of its own.
        TaskCompletionSource<bool> handled = new();
        Task<bool>? earlierRequest = _lastRequests.GetValueOrDefault(Leader) is { IsCompleted: false } last ? last : null;
        _lastRequests[Leader] = handled.Task;
        Spawn(async () => handled.SetResult(await ProduceAsync(batch, earlierRequest)));
    }

    // Sends with acks=1 to every broker: a leader without followers accepts the batch, so the logs diverge.
    private void SendCarelessly()
    {
        byte[] batch = BatchOf(History.NextNumber(), Random.Next(1, 4), new RecordBatchOptions());
        foreach (BrokerMachine machine in History.Machines)
        {
            _ = CallAsync(History.Serving(machine.Id), broker => broker.Requests.ProduceAsync(name, batch, acks: 1));
        }
    }

    /// <returns>Whether a response arrived.</returns>
    private async Task<bool> ProduceAsync(Batch batch, Task<bool>? earlierRequest)
    {
        var response = await CallAsync(LeaderOf(name), broker => broker.Requests.ProduceAsync(name, batch.Bytes, acks: -1));

        // The responses of a connection arrive in order, and a request timeout closes it.
        if (earlierRequest is not null && !await earlierRequest) response = null;
        Tell($"value {batch.Value} to {name} on {batch.InFlightTo}: {response?.ErrorCode} at {response?.BaseOffset}");
        batch.InFlightTo = null;
        if (response is { ErrorCode: ErrorCode.None })
        {
            History.Note(Situation.RetryBehindFiveBatches, History.Swarm.IsIdempotent && _latestAcknowledged - batch.Number >= InFlightMax);
            History.Promises.Acknowledged(name, batch.Value, response.BaseOffset);
            _latestAcknowledged = Math.Max(_latestAcknowledged, batch.Number);
            _unacknowledged.Remove(batch);
        }
        else if (response is null || response.ErrorCode == ErrorCode.OutOfOrderSequenceNumber || IsPassing(response.ErrorCode))
        {
            batch.RetryAtMs = History.Timeline.NowMs + RetryBackoffMs;
        }
        else
        {
            throw new InvariantViolation("Produce", $"{response.ErrorCode} for value {batch.Value}");
        }

        After(1, Drain);
        return response is not null;
    }

    private sealed class Batch(int number, long value, byte[] bytes)
    {
        public int Number => number;

        public long Value => value;

        public byte[] Bytes => bytes;

        /// <summary>The broker whose response is outstanding; null while the batch waits for its retry.</summary>
        public int? InFlightTo { get; set; }

        public long RetryAtMs { get; set; }
    }
}
