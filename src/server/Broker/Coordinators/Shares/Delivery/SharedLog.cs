using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Reading;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>
/// A partition's log as one share group reads it during one leader epoch of this broker. One reader at a time; only the disk read threads
/// block on the disk.
/// </summary>
internal sealed class SharedLog(Partition replica, int leaderEpoch, ShareGroupSettings settings, IDiskReads disk)
{
    private const int ReadBytesMin = 4096;
    private const int RemoteReadBytes = 256 * 1024;

    // Members request a number of records, but the log is read by bytes. This is about the size that recent reads needed.
    private long _readBytes = ReadBytesMin;
    private Task<Loaded>? _load;

    public Partition Replica => replica;

    public int LeaderEpoch => leaderEpoch;

    public ShareGroupSettings Settings => settings;

    /// <summary>What the group may read now; an error once the leader epoch has changed.</summary>
    public PartitionView View() => replica.View(leaderEpoch, mustLead: true, settings.ReadLimit);

    /// <summary>
    /// Reads the whole batches that contain a range of offsets, as many as fit and at least one. Records that are not in the page cache are
    /// loaded for a later call: the result is empty now, and <paramref name="loaded"/> is called when they are ready.
    /// </summary>
    public BatchesRead Read(long first, long last, int bytesMax, Action loaded, out FetchRead found)
    {
        if (_load is { IsCompleted: true } load)
        {
            _load = null;
            (long from, BatchesRead ready, found) = load.GetAwaiter().GetResult();
            if (from == first && (found.Records.Length <= bytesMax || ready.Batches.Count == 1)) return ready;
            found.Clear();
        }

        BatchesRead batches = Read(first, last, bytesMax, mayBlock: false, out found);
        if (found.IsCold && _load is null)
        {
            _load = found.IsRemote
                ? LoadRemoteAsync(found, (int)Math.Min(bytesMax, Math.Max(_readBytes, RemoteReadBytes)))
                : OnReadThreadAsync(() => new Loaded(first, Read(first, last, bytesMax, mayBlock: true, out FetchRead read), read));

            // Never on this thread, whose caller holds a lock.
            _load.Then(loaded);
        }

        return batches;
    }

    /// <summary>Runs a read of this log that may wait for the disk.</summary>
    public Task<T> OnReadThreadAsync<T>(Func<T> read) => disk.RunAsync(replica.Log.LogDirectory, read);

    /// <summary>About how many bytes there are from an offset on, counted up to <paramref name="enough"/>.</summary>
    public int SizeFrom(long first, long endOffset, int enough)
    {
        BatchesRead batches = Read(first, endOffset - 1, enough, mayBlock: false, out FetchRead found);
        found.Lease?.Dispose();
        return batches.BytesUpTo(endOffset - 1) ?? enough;
    }

    /// <summary>Finds the start offset of a group that has none; see <see cref="ShareGroupSettings.Beginning"/>.</summary>
    public async Task<(ErrorCode Error, long Offset)> FindBeginningAsync(long beginning)
    {
        PartitionView view = View();
        if (view.Error == ErrorCode.None && !view.IsHighWatermarkKnown) return (ErrorCode.NotLeaderOrFollower, -1);
        if (view.Error != ErrorCode.None || beginning == ShareGroupSettings.End) return (view.Error, view.EndOffset);
        if (beginning == ShareGroupSettings.Start) return (ErrorCode.None, view.LogStartOffset);
        if (replica is { Log.Config.Tiering: not null, Tier.Reads: var remote })
        {
            using CancellationTokenSource timeout = remote.StartSearchTimeout();
            (ErrorCode error, TimestampedOffset? first) =
                await remote.FindByTimestampAsync(replica.Log, beginning, timeout.Token).WithoutHostPool();
            return error == ErrorCode.None ? (error, Math.Min(first?.Offset ?? view.EndOffset, view.EndOffset))
                : (ErrorCode.KafkaStorageError, -1);
        }

        try
        {
            TimestampedOffset? found = await OnReadThreadAsync(() => replica.Log.FindByTimestamp(beginning)).WithoutHostPool();
            return (ErrorCode.None, Math.Min(found?.Offset ?? view.EndOffset, view.EndOffset));
        }
        catch (StorageException)
        {
            return (ErrorCode.KafkaStorageError, -1);
        }
        catch (RecordFormatException)
        {
            return (ErrorCode.CorruptMessage, -1);
        }
    }

    private async Task<Loaded> LoadRemoteAsync(FetchRead found, int bytesMax)
    {
        long first = found.Requested.FetchOffset;
        await disk.SwitchThread();
        ReadBudget budget = new(bytesMax, NeedsBatch: true);
        found = await RemoteFetch.ReadAsync(found, settings.ReadLimit, budget, isAdmitted: false, CancellationToken.None).WithoutHostPool();

        // Share consumers do not know this error, and retry the other.
        if (found.Error == ErrorCode.ReplicaNotAvailable) found.Error = ErrorCode.KafkaStorageError;
        return new Loaded(first, BatchesRead.In(found.Records.Span, first, found.AbortedTransactions), found);
    }

    private BatchesRead Read(long first, long last, int bytesMax, bool mayBlock, out FetchRead found)
    {
        FetchParameters parameters =
            new(-1, settings.ReadLimit, MustLead: true, 1, bytesMax, 0) { LooksInside = true, MayBlock = mayBlock };
        for (long bytes = _readBytes; ; bytes *= 4)
        {
            FetchedPartition requested = new(new(replica.TopicId, "", replica.Name.Partition)) { FetchOffset = first, BytesMax = bytesMax };
            found = new FetchRead { Requested = requested, Partition = replica };
            PartitionReader.Read(ref found, parameters, new((int)Math.Min(bytes, bytesMax), NeedsBatch: true), notesProgress: false);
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

    // The records are in memory, not in an open file, so an unused result need not be released.
    private sealed record Loaded(long First, BatchesRead Batches, FetchRead Read);
}
