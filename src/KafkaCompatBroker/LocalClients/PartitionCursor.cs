using System.Text;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.LocalClients;

/// <summary>Reads one partition as a consumer with <c>isolation.level=read_committed</c> does. A retry continues where it failed.</summary>
internal sealed class PartitionCursor(LocalClient client, TopicPartition partition, long position = 0)
{
    private const int FetchBytesMax = 1024 * 1024;
    private const int FetchWaitMs = 1_000;
    private static readonly long TimestampMsMax = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    private long _position = position;

    /// <summary>The records read so far.</summary>
    public List<KafkaRecord> Records { get; } = [];

    /// <summary>Reads up to the current last stable offset, or until there are enough records.</summary>
    public async Task ReadAsync(int enough = int.MaxValue)
    {
        long end = await ListOffsetAsync(OffsetListing.Latest, isReadCommitted: true).WithoutHostPool();
        while (_position < end && Records.Count < enough)
        {
            long before = _position;
            PartitionFetch fetch =
                new(client.Locate(partition), _position, FetchBytesMax) { IsReadCommitted = true, WaitMsMax = FetchWaitMs };
            FetchResponse.PartitionData data = await client.Partitions.FetchAsync(fetch).WithoutHostPool();
            if (data.ErrorCode == ErrorCode.OffsetOutOfRange)
            {
                _position = Math.Max(_position, await ListOffsetAsync(OffsetListing.Earliest).WithoutHostPool());
            }
            else
            {
                LocalClient.Check(data.ErrorCode, $"Partition {partition}");
                Add(data);
            }

            if (_position == before) throw new RetriableException($"Partition {partition} returned no records at offset {before}.");
        }
    }

    public async Task<long> ListOffsetAsync(long timestamp, bool isReadCommitted = false)
    {
        OffsetListing listing = new() { IsReadCommitted = isReadCommitted, TimeoutMs = FetchWaitMs };
        ListedOffset listed = await client.Partitions.ListOffsetAsync(client.Locate(partition), timestamp, listing).WithoutHostPool();
        LocalClient.Check(listed.Error, $"Partition {partition}");
        return listed.Offset;
    }

    private void Add(FetchResponse.PartitionData data)
    {
        AbortedRecords aborted = new(data.AbortedTransactions ?? []);
        ReadOnlySpan<byte> rest = data.Records.GetValueOrDefault().Span;
        while (RecordBatchView.TryRead(rest, out RecordBatchView batch) == RecordBatchStatus.Ok)
        {
            if (!batch.IsCrcValid()) throw new KafkaBrokerException($"Partition {partition} is damaged at offset {batch.BaseOffset}.");
            if (aborted.Admit(batch))
            {
                using RecordReader records = new(batch);
                while (records.MoveNext())
                {
                    if (records.Current.Offset >= _position) Records.Add(Copy(records.Current));
                }
            }

            _position = Math.Max(_position, batch.NextOffset);
            rest = rest[batch.SizeInBytes..];
        }
    }

    private KafkaRecord Copy(RecordView view)
    {
        bool hasTimestamp = view.TimestampMs >= 0 && view.TimestampMs <= TimestampMsMax;
        KafkaRecord record = new()
        {
            Partition = partition.Partition,
            Offset = view.Offset,
            Timestamp = hasTimestamp ? DateTimeOffset.FromUnixTimeMilliseconds(view.TimestampMs) : null,
            KeyBytes = view.HasKey ? view.Key.ToArray() : null,
            ValueBytes = view.HasValue ? view.Value.ToArray() : null,
        };
        foreach (RecordHeaderView header in view.Headers)
        {
            record.Headers.Add(
                new() { Key = Encoding.UTF8.GetString(header.Key), ValueBytes = header.HasValue ? header.Value.ToArray() : null });
        }

        return record;
    }
}
