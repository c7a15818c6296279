using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Simulation.Replication.Checks;
using KafkaCompatBroker.Simulation.Replication.Nodes;

namespace KafkaCompatBroker.Simulation.Replication.Clients;

/// <summary>Reads one partition to its end, from the leader or any replica, and checks the end offsets that leaders report.</summary>
internal sealed class PartitionConsumer(ClusterHistory history, TopicPartition name) : ClusterClient(history)
{
    private readonly bool _readsCommitted = history.Swarm.HasTransactions || history.Swarm.IsMirrored;
    private readonly bool _readsFollowers = history.Random.Chance(300);
    private readonly CommittedBatches _log = history.Replicas.Committed(name);
    private readonly List<(BatchFacts Batch, bool IsSkipped)> _ofTransactions = [];
    private long _position;
    private long _highWatermark;

    public async Task RunAsync()
    {
        while (!History.Swarm.Settings.ElectsUnclean && (!History.IsQuiescent || _position < _log.End))
        {
            if (History.Swarm.Settings.IsTiered && History.IsFaulty && Random.Chance(200)) _position = Random.Below(_position + 1);
            await RefreshAsync();
            if (PlacementOf(name) is not { } placement) continue;
            await (History.IsQuiescent || Random.Chance(500) ? FetchAsync(placement) : WatchEndAsync(placement));
        }

        // Not before the end: a broker that has just started may act on a marker that is not replicated yet, though it is decided.
        foreach ((BatchFacts batch, bool isSkipped) in _ofTransactions)
        {
            if (_log.OutcomeOf(batch) != !isSkipped)
            {
                throw new InvariantViolation("ReadCommitted", $"{name} {(isSkipped ? "hides" : "shows")} {batch}");
            }
        }
    }

    private async Task WatchEndAsync(PartitionImage placement)
    {
        ListOffsetsResponse.ListOffsetsPartitionResponse? latest = await ListAsync(placement, BrokerRequests.Latest);
        History.Note(Situation.HighWatermarkBehindEpochStart, latest?.ErrorCode == ErrorCode.OffsetNotAvailable);
        if (latest?.ErrorCode != ErrorCode.None) return;
        if (latest.Offset < _highWatermark || latest.Offset > _log.End)
        {
            throw new InvariantViolation("HighWatermark", $"{name} ends at {latest.Offset}, not within {_highWatermark} and {_log.End}");
        }

        _highWatermark = latest.Offset;
    }

    private Task<ListOffsetsResponse.ListOffsetsPartitionResponse?> ListAsync(PartitionImage placement, long which) =>
        CallAsync(LeaderOf(name), broker => broker.Requests.ListOffsetAsync(name, placement.LeaderEpoch, which, replicaId: -1));

    private async Task FetchAsync(PartitionImage placement)
    {
        FetchRequest.FetchPartition asked = new()
        {
            Partition = name.Partition,
            CurrentLeaderEpoch = placement.LeaderEpoch,
            FetchOffset = _position,
            PartitionMaxBytes = History.IsFaulty ? Random.Next(1_000) : 8_000,
        };
        FetchRequest request = new()
        {
            IsolationLevel = (sbyte)(_readsCommitted ? 1 : 0),
            MinBytes = 1,
            MaxWaitMs = 100,
            Topics = [new() { TopicId = History.Metadata.Image.Topic(name.Topic)!.Id, Partitions = [asked] }],
        };
        BrokerProcess? source = History.Serving(_readsFollowers ? Random.Pick(placement.Replicas) : placement.Leader);
        FetchResponse? response = await CallAsync(source, broker => broker.Requests.FetchAsync(request));
        if (response is not { Responses: [{ Partitions: [var answer] }] }) return;
        Tell($"reads {name} at {asked.FetchOffset} from {source!.Id}: {answer.ErrorCode}, {answer.Records?.Length} bytes");
        if (answer.ErrorCode == ErrorCode.None && source.Host.Placement(name.Topic, name.Partition)?.LeaderEpoch < placement.LeaderEpoch)
        {
            throw new InvariantViolation("KnownEpoch", $"{source.Id} serves {name} in epoch {placement.LeaderEpoch} before it knows that");
        }

        if (answer.ErrorCode == ErrorCode.None) Take(answer);
        if (answer.ErrorCode != ErrorCode.OffsetOutOfRange || source.Id != placement.Leader) return;
        if (!History.Swarm.DeletesRecords) throw new InvariantViolation("ConsistentRead", $"{name} has no offset {_position} any more");
        if (await ListAsync(placement, BrokerRequests.Earliest) is { } earliest) _position = Math.Max(_position, earliest.Offset);
    }

    // It sees the committed batches one after the other.
    private void Take(FetchResponse.PartitionData response)
    {
        _highWatermark = Math.Max(_highWatermark, response.HighWatermark);
        List<FetchResponse.AbortedTransaction> aborted = [.. response.AbortedTransactions ?? []];
        foreach (BatchFacts batch in BatchFacts.In((response.Records ?? default).Span, name, _log))
        {
            if (batch != _log.At(_position))
            {
                throw new InvariantViolation("ConsistentRead", $"{name} shows {batch} at {_position}; committed is {_log.At(_position)}");
            }

            _position = batch.NextOffset;
            if (batch.Marker == false) aborted.RemoveAll(Covers);
            if (!batch.IsTransactional || batch.Marker is not null) continue;
            bool isSkipped = aborted.Exists(Covers);
            History.Note(Situation.AbortedRecordsSkipped, isSkipped);
            _ofTransactions.Add((batch, isSkipped));

            bool Covers(FetchResponse.AbortedTransaction one) => one.ProducerId == batch.ProducerId && one.FirstOffset <= batch.Offset;
        }
    }
}
