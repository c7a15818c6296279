using System.Net;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>Fetches batches together with the outcome of their transactions.</summary>
internal static class TransactionStates
{
    public const string Open = "open", Aborted = "aborted", Committed = "committed";

    /// <summary>The states are by the base offsets of transactional batches. One whose outcome is not known has none.</summary>
    public static async Task<(ReadOnlyMemory<byte> Batches, Dictionary<long, string> States)> FetchAsync(
        ClusterLink link, LedPartition partition, long offset, int bytesMax, PooledFrame frame)
    {
        // Only a fetch of committed records lists the aborted transactions, but it ends at the first open one.
        FetchResponse.PartitionData data =
            await link.FetchAsync(partition, offset, bytesMax, isCommitted: true, frame).WithoutHostPool();
        if (data.Records is { IsEmpty: false } || data.LastStableOffset == data.HighWatermark)
        {
            return (data.Records.GetValueOrDefault(), OfStable(data));
        }

        data = await link.FetchAsync(partition, offset, bytesMax, isCommitted: false, frame).WithoutHostPool();
        var response = await link.SendAsync(PartitionRequests.DescribeProducers([partition.Key]), partition.Leader).WithoutHostPool();
        Dictionary<long, long> openSince = response.Topics.SelectMany(static topic => topic.Partitions)
            .SelectMany(static described => described.ActiveProducers).Where(static producer => producer.CurrentTxnStartOffset >= 0)
            .ToDictionary(static producer => producer.ProducerId, static producer => producer.CurrentTxnStartOffset);
        return (data.Records.GetValueOrDefault(), OfUnstable(data.Records.GetValueOrDefault().Span, openSince));
    }

    /// <summary>Whether a batch below the last stable offset has records for a consumer with read_committed.</summary>
    /// <exception cref="RefusedCallException">Its transaction has not ended, as far as a new leader knows.</exception>
    public static bool IsCommitted(RecordBatchView batch, string? state) => !batch.IsControl && (!batch.IsTransactional || state switch
    {
        Committed => true,
        Aborted => false,
        _ => throw new RefusedCallException(HttpStatusCode.ServiceUnavailable, "The outcome of a transaction is not known yet."),
    });

    private static Dictionary<long, string> OfStable(FetchResponse.PartitionData data)
    {
        Dictionary<long, string> states = [];
        AbortedRecords aborted = new(data.AbortedTransactions ?? []);
        for (ReadOnlySpan<byte> bytes = data.Records.GetValueOrDefault().Span;
            RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            if (batch.IsTransactional) states[batch.BaseOffset] = aborted.Admit(batch) ? Committed : Aborted;
        }

        return states;
    }

    // Behind an open transaction, others may have ended. Their markers say how.
    private static Dictionary<long, string> OfUnstable(ReadOnlySpan<byte> bytes, Dictionary<long, long> openSince)
    {
        Dictionary<long, string> states = [];
        Dictionary<long, List<long>> unmarked = [];
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            if (!batch.IsTransactional) continue;
            if (!batch.IsControl)
            {
                if (batch.BaseOffset >= openSince.GetValueOrDefault(batch.ProducerId, long.MaxValue)) states[batch.BaseOffset] = Open;
                if (!unmarked.TryAdd(batch.ProducerId, [batch.BaseOffset])) unmarked[batch.ProducerId].Add(batch.BaseOffset);
            }
            else if (unmarked.Remove(batch.ProducerId, out List<long>? ended))
            {
                string state = AbortedRecords.IsAbort(batch) ? Aborted : Committed;
                ended.ForEach(baseOffset => states[baseOffset] = state);
            }
        }

        return states;
    }
}
