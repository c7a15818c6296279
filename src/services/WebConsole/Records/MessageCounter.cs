using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Records.Compression;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;
using Topic = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>
/// Counts messages by reading them, because offsets also belong to transaction markers, and to aborted and compacted records. It reads
/// only so much for one call. For one thread.
/// </summary>
internal sealed class MessageCounter(ClusterLink link, IEnumerable<Topic> topics)
{
    // Of one range, and of all reads together. Beyond them, offsets stand in for messages.
    private const int OffsetsMax = 100_000;
    private const int BytesMax = 32 * 1024 * 1024;

    private const int FetchBytesMin = 16 * 1024;
    private const int FetchBytesMax = 1024 * 1024;

    private readonly HashSet<string> _readable =
        [.. topics.Where(static topic => topic.Allows(AclOperation.Read)).Select(static topic => topic.Name!)];

    private readonly PooledFrame _frame = new();
    private long _bytesLeft = BytesMax;

    /// <summary>Null if the range is too large, or cannot be read.</summary>
    public async Task<(int Messages, int Aborted)?> CountAsync(LedPartition partition, OffsetRange range) =>
        await ListAsync(partition, range).WithoutHostPool() is { } found ? (found.Messages.Count, found.Aborted.Count) : null;

    /// <summary>The same for the messages with a timestamp up to a Unix time, including the aborted ones.</summary>
    public async Task<int?> CountOlderAsync(LedPartition partition, OffsetRange range, long beforeMs) =>
        await ClusterLink.UnlessSilentAsync<Offsets>(ListAsync(partition, range, beforeMs)!).WithoutHostPool() is { } found
            ? found.Messages.Count + found.Aborted.Count : null;

    /// <summary>The same for the messages of the batches that lie within so many bytes from the start of the range.</summary>
    public async Task<long?> CountFirstBytesAsync(LedPartition partition, OffsetRange range, long bytes)
    {
        if (bytes > _bytesLeft || !_readable.Contains(partition.Topic)) return null;
        long count = 0;
        try
        {
            for (long next = range.Start; bytes > 0 && next < range.End;)
            {
                int bytesMax = (int)Math.Clamp(bytes, FetchBytesMin, FetchBytesMax);
                ReadOnlyMemory<byte> batches = await link.FetchAsync(partition, next, bytesMax, _frame).WithoutHostPool();
                _bytesLeft -= Math.Max(FetchBytesMin, batches.Length);
                long first = next;
                while (RecordBatchView.TryRead(batches.Span, out RecordBatchView batch) == RecordBatchStatus.Ok)
                {
                    (batches, next, bytes) = (batches[batch.SizeInBytes..], batch.NextOffset, bytes - batch.SizeInBytes);
                    if (bytes >= 0 && !batch.IsControl) count += batch.RecordCount;
                }

                if (next <= first) return null;
            }
        }
        catch (Exception cause) when (cause is RefusedCallException || RequestFailures.IsNoResponse(cause))
        {
            return null;
        }

        return Math.Min(count, range.Count);
    }

    /// <summary>The offset just past so many messages, or so many back if the count is negative.</summary>
    public async Task<long> ShiftAsync(LedPartition partition, OffsetRange log, long from, long count)
    {
        long steps = Math.Clamp(count, log.Start - from, log.End - from);
        if (steps == 0) return from;
        for (long width = steps; ; width *= 2)
        {
            long edge = log.Clamp(from + width);
            if (await ListAsync(partition, OffsetRange.Between(from, edge)).WithoutHostPool() is not var (offsets, _)) return from + steps;
            if (offsets.Count >= Math.Abs(steps)) return steps > 0 ? offsets[(int)steps - 1] + 1 : offsets[offsets.Count + (int)steps];
            if (edge != from + width) return edge;
        }
    }

    private async Task<Offsets?> ListAsync(LedPartition partition, OffsetRange range, long beforeMs = long.MaxValue)
    {
        Offsets offsets = new([], []);
        if (range.Count == 0) return offsets;
        if (range.Count > OffsetsMax || !_readable.Contains(partition.Topic)) return null;
        try
        {
            for (int bytesMax = FetchBytesMin; range.Count > 0; bytesMax = Math.Min(FetchBytesMax, bytesMax * 4))
            {
                if (_bytesLeft <= 0) return null;
                (ReadOnlyMemory<byte> batches, Dictionary<long, string> states) =
                    await TransactionStates.FetchAsync(link, partition, range.Start, bytesMax, _frame).WithoutHostPool();
                _bytesLeft -= Math.Max(FetchBytesMin, batches.Length);
                long next = Collect(batches.Span, states, range, beforeMs, offsets);
                if (next <= range.Start) return null;
                range = range with { Start = Math.Min(next, range.End) };
            }
        }
        catch (Exception cause) when (cause is RefusedCallException or RecordFormatException or DecompressionMemoryException)
        {
            return null;
        }

        return offsets;
    }

    /// <returns>The offset after the last batch that was looked at.</returns>
    private static long Collect(
        ReadOnlySpan<byte> bytes, Dictionary<long, string> states, OffsetRange range, long beforeMs, Offsets offsets)
    {
        long next = range.Start;
        while (next < range.End && RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok)
        {
            bytes = bytes[batch.SizeInBytes..];
            next = batch.NextOffset;
            if (batch.IsControl) continue;
            List<long> alike = states.GetValueOrDefault(batch.BaseOffset) == TransactionStates.Aborted ? offsets.Aborted : offsets.Messages;
            using RecordReader records = new(batch, PartitionScan.ExpandedBytesMax);
            while (records.MoveNext() && records.Current.Offset < range.End)
            {
                if (records.Current.Offset >= range.Start && records.Current.TimestampMs <= beforeMs) alike.Add(records.Current.Offset);
            }
        }

        return next;
    }

    private sealed record Offsets(List<long> Messages, List<long> Aborted);
}
