using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Reading;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>
/// Reads the partitions of a fetch whose records are not in the page cache, on the read threads of their directories. A fetch that also has
/// partitions in other directories waits at most a second for such a read, and not at all if the directory has stalled. Records in
/// the remote store are read beside them, and waited for up to remote.fetch.max.wait.ms. While <see cref="LoadedRecords"/> has no room, a
/// fetch loads its first partition of each directory and one other, and the rest get their turn in later fetches.
/// </summary>
internal sealed class ColdFetch : TimerEntry, IDisposable
{
    // A slow disk must not hold back the records that the other log directories have for the same fetch.
    private const int WaitMsMax = 1_000;

    // One fetch must not fill remote.log.reader.max.pending.tasks. Its other partitions get their turn in a later fetch.
    private const int RemoteReadsMax = 32;

    // What a partition may load however little room there is: the default of max.partition.fetch.bytes.
    private const int PartitionBytesMin = 1024 * 1024;

    private readonly Dictionary<int, ColdRead> _reads = [];
    private readonly List<Task> _loads = [];
    private readonly TimerQueue _timers;
    private readonly Wakeup _wakeup;
    private CancellationTokenSource? _remoteReads;
    private volatile bool _hasTimedOut;

    /// <summary>Starts to load the partitions that the last read found cold.</summary>
    public ColdFetch(FetchRead[] reads, FetchParameters parameters, WaitingFetches waiting, Wakeup wakeup)
    {
        _timers = waiting.Timers;
        _wakeup = wakeup;
        Dictionary<string, List<ColdRead>> directories = ByDirectory(reads);

        // A follower may get more partitions at any time.
        bool hasOthers = parameters.IsFollower || parameters.HasSuspendedPartitions || directories.Count > 1
            || Array.Exists(reads, read => read.Partition is { } partition && !directories.ContainsKey(partition.Log.LogDirectory));
        foreach ((string directory, List<ColdRead> cold) in directories)
        {
            if (hasOthers && waiting.Disk.IsStalled(directory)) continue;

            Task load = waiting.Disk.RunAsync(
                directory, () => FileShortage.WithoutWaiting(() => Load(cold, parameters with { MayBlock = true }, waiting.Loaded)));
            Await(load, cold);
        }

        if (LoadRemote(reads, parameters, waiting.Disk) is { } remoteWaitMs) _timers.Add(this, remoteWaitMs);
        else if (hasOthers) _timers.Add(this, WaitMsMax);
    }

    /// <summary>Whether the wait for the disk has timed out.</summary>
    public bool HasTimedOut => _hasTimedOut;

    public bool IsDone => _hasTimedOut || _loads.TrueForAll(static load => load.IsCompleted);

    /// <summary>Moves what was loaded for a partition into <paramref name="read"/>, if it is there and fits.</summary>
    public bool TryTake(int index, ReadBudget budget, ref FetchRead read)
    {
        if (_reads.GetValueOrDefault(index) is not { Load.IsCompleted: true } loaded) return false;

        loaded.Load.GetAwaiter().GetResult();
        if (!budget.Allows(loaded.Read.Records.Length)) return false;

        read = loaded.Read;
        _reads.Remove(index);
        return true;
    }

    /// <summary>Releases what was not taken, now or when it arrives.</summary>
    public void Dispose()
    {
        _timers.Cancel(this);
        _remoteReads?.Cancel();
        foreach (ColdRead left in _reads.Values)
        {
            left.Load!.ThenInline(() => left.Read.Clear());
        }
    }

    protected internal override void OnDue()
    {
        _hasTimedOut = true;
        _wakeup.Signal();
    }

    private void Await(Task load, List<ColdRead> reads)
    {
        _loads.Add(load);
        foreach (ColdRead read in reads) (_reads[read.Index] = read).Load = load;
        if (!load.IsCompleted) load.WithoutHostPool().UnsafeOnCompleted(_wakeup.Signal);
    }

    // Returns how long to wait; null if nothing is remote. The reads run side by side, so each is assumed to use its whole budget.
    private int? LoadRemote(FetchRead[] reads, in FetchParameters parameters, IDiskReads disk)
    {
        long usedBytes = 0;
        int count = 0;
        int? waitMs = null;
        for (int index = 0; index < reads.Length && count < RemoteReadsMax; index++)
        {
            usedBytes += reads[index].Records.Length;
            if (!reads[index].IsRemote) continue;
            ReadBudget budget = ReadBudget.After(usedBytes, reads[index].Requested, parameters);
            if (!budget.Allows(1)) continue;
            ColdRead remote = new(index, usedBytes);
            Await(LoadAsync(remote, reads[index], parameters.Limit, budget, (_remoteReads ??= new()).Token), [remote]);
            usedBytes += Math.Min(budget.BytesMax, RemoteReads.BytesMax);
            count++;
            waitMs = reads[index].Partition!.Tier!.Reads.FetchWaitMsMax;
        }

        return waitMs;

        async Task LoadAsync(ColdRead remote, FetchRead found, ReadLimit limit, ReadBudget budget, CancellationToken cancellation)
        {
            await disk.SwitchThread();
            remote.Read = await RemoteFetch.ReadAsync(found, limit, budget, isAdmitted: true, cancellation).WithoutHostPool();
        }
    }

    private static Dictionary<string, List<ColdRead>> ByDirectory(FetchRead[] reads)
    {
        Dictionary<string, List<ColdRead>> directories = [];
        long cachedBytes = 0;
        for (int index = 0; index < reads.Length; index++)
        {
            cachedBytes += reads[index].Records.Length;
            if (!reads[index].IsCold || reads[index].IsRemote) continue;

            string directory = reads[index].Partition!.Log.LogDirectory;
            if (!directories.TryGetValue(directory, out List<ColdRead>? cold)) directories[directory] = cold = [];
            cold.Add(new ColdRead(index, cachedBytes) { Read = reads[index] });
        }

        return directories;
    }

    private static long Load(List<ColdRead> reads, in FetchParameters parameters, LoadedRecords unsent)
    {
        // A client without a session may name its partitions in the same order each time, and the last must not starve.
        ColdRead hasTurn = reads[unsent.NextTurn(reads.Count)];
        long loadedBytes = 0;
        foreach (ColdRead cold in reads)
        {
            cold.Read.Clear();
            ReadBudget budget = ReadBudget.After(cold.CachedBytesBefore + loadedBytes, cold.Read.Requested, parameters);
            long roomBytes = unsent.RoomBytes;
            bool isPostponed = loadedBytes > 0 && roomBytes <= 0 && cold != hasTurn;
            int bytesMax = isPostponed ? 0 : (int)Math.Min(budget.BytesMax, Math.Max(roomBytes, PartitionBytesMin));
            PartitionReader.Read(ref cold.Read, parameters, budget with { BytesMax = bytesMax }, notesProgress: false);

            // The records are there, so the fetch must not wait for its minimum size.
            cold.Read.CannotGrow |= isPostponed;
            if (cold.Read.Lease is { } lease) cold.Read.Lease = unsent.Add(cold.Read.Records.Length, lease);
            loadedBytes += cold.Read.Records.Length;
        }

        return loadedBytes;
    }

    /// <summary>A copy of one partition of the fetch. It belongs to the read thread until <see cref="Load"/> has completed.</summary>
    private sealed class ColdRead(int index, long cachedBytesBefore)
    {
        public FetchRead Read;

        public int Index => index;

        public long CachedBytesBefore => cachedBytesBefore;

        public Task? Load { get; set; }
    }
}
