using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>
/// A fetch that waits in each of its partitions for more records. It counts the bytes that arrive and looks only at partitions that have
/// changed, so a produce costs the same however many partitions the fetch has. Partitions wake it from any thread; all else is called by
/// the fetch, one thread at a time.
/// </summary>
internal sealed class ParkedFetch(FetchOperation fetch, FetchRead[] reads, Wakeup wakeup)
{
    private readonly Part?[] _parts = new Part?[reads.Length];
    private Part? _changed;
    private long _availableBytes;

    private ref readonly FetchParameters Parameters => ref fetch.Parameters;

    /// <summary>Parks the fetch on its partitions, to wait for records after the last read.</summary>
    public void Park()
    {
        _availableBytes = 0;
        for (int index = 0; index < reads.Length; index++)
        {
            // A lease would keep a segment that is deleted meanwhile.
            ref FetchRead read = ref reads[index];
            read.Lease?.Dispose();
            read.Lease = null;
            read.Records = default;
            _availableBytes += read.AvailableBytes;
            Part part = _parts[index] ??= new Part(this, index) { Limit = Parameters.Limit };
            if (!part.IsParked) Park(part);
        }
    }

    /// <summary>Processes the changes since the last call; true if a read would probably complete the fetch.</summary>
    public bool IsWorthReading()
    {
        bool isWorthIt = false;
        while (!isWorthIt && Interlocked.Exchange(ref _changed, null) is { } first)
        {
            for (Part? part = first, next; part is not null; part = next)
            {
                next = part.NextChanged;
                part.IsParked = false;
                isWorthIt = isWorthIt || Parameters.BytesMin <= 1 || Recount(ref reads[part.Index]);
                if (!isWorthIt) Park(part);
            }
        }

        return isWorthIt;
    }

    /// <summary>Notes the partitions that have changed since <see cref="IsWorthReading"/>, so that the read includes them.</summary>
    public void TakeChanges()
    {
        for (Part? part = Interlocked.Exchange(ref _changed, null); part is not null; part = part.NextChanged) part.IsParked = false;
    }

    /// <summary>Whether <see cref="IsWorthReading"/> has seen no change of a partition since it was parked.</summary>
    public bool IsParked(int index) => _parts[index]!.IsParked;

    public void Leave()
    {
        foreach (Part? part in _parts)
        {
            if (part is { IsParked: true }) reads[part.Index].Partition!.Unpark(part);
        }
    }

    private bool Recount(ref FetchRead read)
    {
        _availableBytes -= read.AvailableBytes;
        PartitionReader.Recount(ref read, Parameters);
        _availableBytes += read.AvailableBytes;
        return read.IsCold || read.EndsWait(Parameters) || read.HasNewHighWatermark(Parameters) || _availableBytes >= Parameters.BytesMin;
    }

    private void Park(Part part)
    {
        part.IsParked = true;
        ref FetchRead read = ref reads[part.Index];

        // A high watermark that the last read has seen has shortened the wait already.
        part.KnownHighWatermark = read.HasNewHighWatermark(Parameters) ? long.MaxValue : Parameters.KnownHighWatermark(read.Requested);
        if (!read.Partition!.TryPark(part, read.ReadableBytes)) AddChanged(part);
    }

    private void AddChanged(Part part)
    {
        Part? first;
        do
        {
            part.NextChanged = first = Volatile.Read(ref _changed);
        }
        while (Interlocked.CompareExchange(ref _changed, part, first) != first);
    }

    private void Wake(Part part)
    {
        AddChanged(part);
        wakeup.Signal();
    }

    private sealed class Part(ParkedFetch owner, int index) : FetchWait
    {
        public int Index => index;

        /// <summary>
        /// Whether the part is in its partition's wait list, in the list of changed parts, or moving between them. It is never in both.
        /// </summary>
        public bool IsParked { get; set; }

        public Part? NextChanged { get; set; }

        public override void Wake() => owner.Wake(this);
    }
}
