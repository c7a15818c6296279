using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Coordination.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>The log of a partition as one share group reads it while this broker leads it in one epoch. One reader at a time.</summary>
internal sealed class SharedLog(Partition replica, int leaderEpoch, ShareGroupSettings settings)
{
    private const int ReadBytesMin = 4096;

    // Members ask for records, the log is read by bytes: about as many as it took of late.
    private long _readBytes = ReadBytesMin;

    public Partition Replica => replica;

    public int LeaderEpoch => leaderEpoch;

    public ShareGroupSettings Settings => settings;

    /// <summary>What the group may see now; an error once the epoch is over.</summary>
    public PartitionView View() => replica.View(leaderEpoch, mustLead: true, settings.ReadLimit);

    /// <summary>Reads whole batches with some offsets, as far as they fit; the first one always does.</summary>
    public BatchesRead Read(long first, long last, int bytesMax, out FetchRead found)
    {
        for (long bytes = _readBytes; ; bytes *= 4)
        {
            FetchedPartition asked = new(new(replica.TopicId, "", replica.Name.Partition)) { FetchOffset = first, BytesMax = bytesMax };
            found = new FetchRead { Asked = asked, Partition = replica };
            FetchParameters parameters = new(-1, settings.ReadLimit, MustLead: true, 1, bytesMax, 0) { LooksInside = true };
            PartitionReader.Read(ref found, parameters, (int)Math.Min(bytes, bytesMax), needsBatch: true, notesProgress: false);
            BatchesRead batches = BatchesRead.In(found.Records.Span, first, found.AbortedTransactions);
            int? needed = batches.BytesUpTo(last);
            if (needed is not null || found.Records.IsEmpty || bytes >= bytesMax)
            {
                _readBytes = Math.Max(ReadBytesMin, Math.Max((needed ?? found.Records.Length) * 17L, _readBytes * 15) / 16);
                return batches;
            }

            found.Lease?.Dispose();
        }
    }

    /// <summary>Where a group begins that has read nothing; see <see cref="ShareGroupSettings.Beginning"/>.</summary>
    public ErrorCode FindBeginning(long beginning, out long offset)
    {
        PartitionView view = View();
        offset = view.EndOffset;
        if (view.Error == ErrorCode.None && !view.IsHighWatermarkKnown) return ErrorCode.NotLeaderOrFollower;
        if (view.Error != ErrorCode.None || beginning == ShareGroupSettings.End) return view.Error;
        try
        {
            offset = beginning == ShareGroupSettings.Start ? view.LogStartOffset
                : Math.Min(replica.Log.FindByTimestamp(beginning)?.Offset ?? view.EndOffset, view.EndOffset);
            return ErrorCode.None;
        }
        catch (StorageException)
        {
            return ErrorCode.KafkaStorageError;
        }
        catch (RecordFormatException)
        {
            return ErrorCode.CorruptMessage;
        }
    }
}
