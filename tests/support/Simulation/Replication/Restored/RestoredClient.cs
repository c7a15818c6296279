using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Simulation.Replication.Checks;
using KafkaCompatBroker.Simulation.Replication.Nodes;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Simulation.Replication.Restored;

/// <summary>Writes records and transactions, one record a batch, reads them as committed, and tells the checks what it sees.</summary>
internal sealed class RestoredClient(ClusterHistory history, RestoreChecks checks) : Actor(history, Outside)
{
    private const int TimeoutMs = 25_000;
    private const int BackoffMs = 40;

    // A listed segment whose objects are gone fails a read before another is tried.
    private const int ReadAttempts = 4;

    private static TopicPartition Name => RestoreHistory.Name;

    /// <summary>Returns when so many batches are acknowledged, and no transaction is open that would hold the uploads back.</summary>
    /// <param name="violation">What it means if the partition takes no writes.</param>
    public async Task WriteAsync(int count, string violation = "Heals")
    {
        for (long untilMs = History.Timeline.NowMs + TimeoutMs; count > 0; await SleepAsync(Random.Exponential(BackoffMs)))
        {
            if (History.Timeline.NowMs > untilMs) throw new InvariantViolation(violation, $"{Name} takes no writes");
            if (LeaderOf(Name) is not { } broker || broker.Find(Name) is not { } partition) continue;
            if (Append(partition, broker.WallMs, isLast: count == 1) is not { } batch) continue;
            checks.Appended(batch);
            WaitingProduce waiting = new(broker.Timers);
            ProduceResponse.PartitionProduceResponse response = new();
            waiting.Add(partition, batch.Epoch, batch.NextOffset, response);
            await waiting.WaitAsync(BrokerRequests.CommitTimeoutMs);
            if (response.ErrorCode != ErrorCode.None) continue;
            checks.Seen(batch, partition.Log.LogStartOffset);
            if (count > 1 || OpenTransactions(partition).Length == 0) count--;
        }
    }

    public async Task DeleteRecordsAsync()
    {
        long offset = Math.Max(0, await ListAsync(OffsetListing.Latest) - Random.Next(10));
        checks.NoteDeletion(offset);
        LeaderOf(Name)?.Find(Name)?.DeleteRecordsBefore(offset, out _, out _);
    }

    /// <summary>Reads the whole log, and skips an offset that cannot be read.</summary>
    public async Task ReadAsync(bool mustSucceed)
    {
        long end = await ListAsync(OffsetListing.Latest);
        checks.CheckEnd(end);
        int failures = 0;
        for (long offset = await ListAsync(OffsetListing.Earliest); offset < end;)
        {
            FetchRequest.FetchPartition wanted = new() { Partition = Name.Partition, FetchOffset = offset, PartitionMaxBytes = 2_000 };
            Uuid topicId = History.Metadata.Image.Topic(Name.Topic)!.Id;
            FetchRequest request =
                new() { IsolationLevel = 1, MinBytes = 1, MaxWaitMs = 100, Topics = [new() { TopicId = topicId, Partitions = [wanted] }] };
            var data = (await CallLeaderAsync(Name, request, static _ => ErrorCode.None)).Responses[0].Partitions[0];
            if (data.ErrorCode == ErrorCode.None && offset >= data.LastStableOffset && !mustSucceed) return;
            long next = data.ErrorCode == ErrorCode.OffsetOutOfRange ? await ListAsync(OffsetListing.Earliest) : Take(data, offset);
            failures = next > offset ? 0 : failures + 1;
            if (failures == ReadAttempts && mustSucceed) checks.CheckUnreadable(offset, $"{data.ErrorCode}");
            if (failures == ReadAttempts || (failures > 0 && !mustSucceed)) (next, failures) = (offset + 1, 0);
            if (failures > 0) await SleepAsync(BackoffMs);
            offset = Math.Max(offset, next);
        }

        checks.CheckLogStart(await ListAsync(OffsetListing.Earliest), hasRetention: History.Swarm.DeletesRecords);
    }

    public async Task<long> ListAsync(long timestamp) => (await CallLeaderAsync(
        Name, new OffsetListing().Request([Name], timestamp), static response => response.Topics[0].Partitions[0].ErrorCode))
        .Topics[0].Partitions[0].Offset;

    /// <summary>Repeats a request until the leader of a partition responds without an error.</summary>
    /// <exception cref="ServerErrorException">The offset is out of range.</exception>
    public async Task<TResponse> CallLeaderAsync<TResponse>(
        TopicPartition name, IRequestFor<TResponse> request, Func<TResponse, ErrorCode> errorOf)
        where TResponse : IMessage<TResponse>
    {
        for (long untilMs = History.Timeline.NowMs + TimeoutMs; History.Timeline.NowMs <= untilMs; await SleepAsync(BackoffMs))
        {
            if (await CallAsync(LeaderOf(name), broker => broker.Requests.HandleAsync(request)) is not TResponse response) continue;
            ErrorCode error = errorOf(response);
            if (error == ErrorCode.None) return response;
            if (error is ErrorCode.OffsetOutOfRange or ErrorCode.UnknownServerError) throw new ServerErrorException(error, null);
        }

        throw new InvariantViolation("Heals", $"{name} does not serve {request.GetType().Name}");
    }

    private static ProducerRecord[] OpenTransactions(Partition partition) =>
        Array.FindAll(partition.Log.Producers.Active(), static producer => producer.TransactionFirstOffset >= 0);

    private BrokerProcess? LeaderOf(TopicPartition name) => History.Serving(History.Metadata.Placement(name).Leader);

    // This class is the coordinator too. Each transaction has a producer of its own.
    private BatchFacts? Append(Partition partition, long wallClockMs, bool isLast)
    {
        partition.Log.Config = partition.Log.Config with { VerifiesTransactions = false };
        byte[] bytes;
        AppendOutcome outcome;
        if (OpenTransactions(partition) is [var open, ..] && (isLast || Random.Chance(400)))
        {
            bytes = ControlRecords.EndTransactionMarker(Random.Chance(500), open.ProducerId, 0, 0, wallClockMs);
            outcome = partition.AppendMarker(bytes, transactionVersion: 0, wallClockMs, out _);
        }
        else
        {
            long number = History.NextNumber();
            RecordBatchBuilder batch = new(!isLast && Random.Chance(250) ? BatchSource.Of(number, 0, 0, isTransactional: true) : new());
            batch.Append(wallClockMs, null, BitConverter.GetBytes(number));
            bytes = batch.Build();
            outcome = partition.Append(bytes, acks: -1, wallClockMs, allowsZstd: true, out _);
        }

        return outcome.Error != ErrorCode.None ? null : BatchFacts.In(bytes, Name)[0] with
        {
            Offset = outcome.BaseOffset,
            NextOffset = outcome.BaseOffset + 1,
            Epoch = partition.Log.EpochOf(outcome.BaseOffset),
        };
    }

    private long Take(FetchResponse.PartitionData data, long offset)
    {
        ReadOnlySpan<byte> bytes = (data.Records ?? default).Span;
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView view) == RecordBatchStatus.Ok; bytes = bytes[view.SizeInBytes..])
        {
            if (view.BaseOffset > offset) throw new InvariantViolation("NothingChanges", $"{Name} skips offset {offset}");

            // A repair gives up offsets that are neither on a disk nor in the store.
            for (; LostBatch.Is(view) && offset < view.NextOffset; offset++) checks.CheckUnreadable(offset, "a lost batch");
            if (LostBatch.Is(view)) continue;
            BatchFacts batch = BatchFacts.In(view.Bytes, Name)[0];
            offset = batch.NextOffset;
            checks.Seen(batch, data.LogStartOffset);
            if (!batch.IsTransactional || batch.Marker is not null) continue;
            checks.CheckOutcome(batch, isSkipped: data.AbortedTransactions?.Any(each => each.ProducerId == batch.ProducerId) == true);
        }

        return offset;
    }
}
