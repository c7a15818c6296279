using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Storage.ProducerState;

/// <summary>
/// State of the idempotent and transactional producers of one partition. Pure: decide with <see cref="Check"/>, then <see cref="Apply"/>
/// what was appended; the same calls rebuild it from a snapshot and the batches after it.
/// </summary>
public sealed class ProducerStates
{
    // Mirrors and restores set this bit in the ids of the source's producers.
    internal const long CopiedProducerIdMin = 1L << 62;

    private readonly Dictionary<long, ProducerEntry> _producers = [];
    private readonly VerificationGuards _guards = new();
    private readonly SortedDictionary<long, long> _ongoing = [];
    private readonly SortedDictionary<long, long> _unreplicated = [];
    private int _forgetAtCount;
    private int _dropAtCount = DroppedProducers.LargeCount;
    private DroppedProducers? _dropped;

    /// <summary>Offset after the last batch that is reflected here.</summary>
    public long EndOffset { get; private set; }

    public int Count => _producers.Count;

    /// <summary>
    /// First offset that no read_committed consumer may pass yet: of an open transaction, or of one whose marker is not replicated; -1
    /// without any.
    /// </summary>
    public long FirstUnstableOffset
    {
        get
        {
            long ongoing = First(_ongoing);
            long unreplicated = First(_unreplicated);
            return ongoing < 0 ? unreplicated : unreplicated < 0 ? ongoing : Math.Min(ongoing, unreplicated);
        }
    }

    // Not Values, which stores a new object in the dictionary. With one in every log, the next garbage collections visit them all.
    public IReadOnlyCollection<ProducerEntry> Producers => new Dictionary<long, ProducerEntry>.ValueCollection(_producers);

    /// <summary>Whether the restored snapshot shows that a transaction which was copied from another cluster has ended here.</summary>
    public bool HasCopiedMarkers { get; private set; }

    /// <summary>Where the entries are counted; null for a temporary copy, and once the log is closed.</summary>
    internal ProducerMemory? Memory
    {
        get;
        set
        {
            foreach ((long producerId, _) in _producers) field?.Remove(producerId);
            _guards.Memory = field = value;
            foreach ((long producerId, _) in _producers) field?.Add(producerId);
        }
    }

    /// <summary>Batches before this offset were committed before this replica got them.</summary>
    internal long CatchUpEndOffset { get; set; }

    public bool Knows(long producerId) => _producers.ContainsKey(producerId);

    /// <summary>Whether the log holds a later sequence of the same producer and epoch.</summary>
    public bool HasLaterBatch(in BatchIdentity batch)
        => _producers.TryGetValue(batch.ProducerId, out ProducerEntry? entry) && entry.HasBatches
            && entry.ProducerEpoch == batch.ProducerEpoch && batch.Precedes(entry.ProducerEpoch, entry.LastSequence);

    public bool HasOngoingTransaction(long producerId)
        => _producers.TryGetValue(producerId, out ProducerEntry? entry) && entry.TransactionFirstOffset >= 0;

    /// <summary>The producer of the oldest open transaction among those with an id from the given one on.</summary>
    public ProducerRecord? FindOngoingTransaction(long producerIdMin)
    {
        foreach (long producerId in _ongoing.Values)
        {
            if (producerId >= producerIdMin) return _producers[producerId].ToRecord();
        }

        return null;
    }

    /// <summary>
    /// Returns the guard under which a producer may begin a transaction here once its coordinator has verified it; null when it has one
    /// open and needs none.
    /// </summary>
    public VerificationGuard? BeginVerification(long producerId, short producerEpoch, int baseSequence, bool startsAtZero, long wallClockMs)
    {
        if (IsOngoing(producerId, producerEpoch))
        {
            return null;
        }

        if (_guards.Find(producerId) is { } guard && guard.StartsAtZero == startsAtZero)
        {
            guard.Include(producerEpoch, baseSequence);
            return guard;
        }

        return _guards.Put(producerId, new VerificationGuard(producerEpoch, baseSequence, startsAtZero, wallClockMs));
    }

    /// <summary>Whether a transactional batch may come: its transaction is open here, or may begin under this guard.</summary>
    /// <param name="producerEpoch">
    /// The epoch that the coordinator verified. Other requests may have used the same guard with epochs that do not exist.
    /// </param>
    /// <param name="guard">The guard under which the verification was requested.</param>
    public bool IsVerified(long producerId, short producerEpoch, VerificationGuard? guard)
        => IsOngoing(producerId, producerEpoch)
            || (guard is not null
                && _guards.Find(producerId) == guard
                && !(_producers.TryGetValue(producerId, out ProducerEntry? entry) && producerEpoch < entry.ProducerEpoch));

    /// <summary>Decides about a batch; changes nothing. Replication is never refused.</summary>
    public ProducerVerdict Check(in ProducerBatch batch, in ProducerChecks checks, out WrittenBatch duplicate)
    {
        duplicate = default;
        ProducerEntry? entry = _producers.GetValueOrDefault(batch.ProducerId);
        if (checks.Origin == AppendOrigin.Replication)
        {
            return ProducerVerdict.Accepted;
        }

        if (batch.Marker is { } marker)
        {
            return entry is null ? ProducerVerdict.Accepted
                : ProducerRules.CheckMarker(entry, batch.ProducerEpoch, marker, checks.MarkerVersion);
        }

        bool isFromClient = checks.Origin == AppendOrigin.Client;
        if (isFromClient && entry is not null && entry.TryFindDuplicate(batch, out duplicate))
        {
            return ProducerVerdict.Duplicate;
        }

        if (isFromClient && checks.MustVerify && batch.IsTransactional && !IsVerified(batch.ProducerId, batch.ProducerEpoch, checks.Guard))
        {
            return entry is not null && batch.ProducerEpoch < entry.ProducerEpoch
                ? ProducerVerdict.StaleEpoch : ProducerVerdict.NotVerified;
        }

        if (isFromClient && entry is null && MayHaveDropped(batch.ProducerId)) return ProducerVerdict.Dropped;
        return ProducerRules.CheckRecords(entry, batch, isFromClient, isFromClient ? _guards.Find(batch.ProducerId) : null);
    }

    /// <summary>Applies a batch that is now in the log. Returns the transaction that it ended, if any.</summary>
    public CompletedTransaction? Apply(in ProducerBatch batch, bool isReplayed = false)
    {
        EndOffset = batch.LastOffset + 1;
        if (batch.ProducerId < 0) return null;
        if (batch.IsTransactional && !IsEndBeforeGuarded(batch)) _guards.Remove(batch.ProducerId);
        isReplayed |= batch.LastOffset < CatchUpEndOffset || batch.ProducerId >= CopiedProducerIdMin;
        if (!_producers.TryGetValue(batch.ProducerId, out ProducerEntry? entry))
        {
            // A replay brings back every producer that was forgotten, faster than periodic work could remove them.
            if (Count >= _forgetAtCount && Memory is { IsAboveCeiling: true }) this.ForgetIdle(IdleProducers.IdleMsMin);
            if (Count >= _dropAtCount && Memory is { IsOverflowing: true }) DropOlderHalf();
            Add(entry = new ProducerEntry(batch.ProducerId));
        }

        entry.AppliedSeconds = Memory?.NowSeconds ?? 0;
        entry.IsReplayed = isReplayed;
        if (batch.Marker is not { } marker)
        {
            bool began = batch.IsTransactional && entry.TransactionFirstOffset < 0;
            entry.Append(batch);
            if (began)
            {
                _ongoing[batch.BaseOffset] = batch.ProducerId;
            }

            return null;
        }

        long first = entry.End(batch.ProducerEpoch, marker.CoordinatorEpoch, batch.MaxTimestampMs);
        return first < 0 ? null : new CompletedTransaction(batch.ProducerId, first, batch.LastOffset, marker.IsAbort);
    }

    /// <summary>Batches without a producer move the end as well.</summary>
    public void AdvanceTo(long endOffset) => EndOffset = endOffset;

    /// <summary>
    /// The last stable offset that the transaction index records with an aborted transaction. Call before <see cref="Complete"/>.
    /// </summary>
    public long LastStableOffsetAfter(in CompletedTransaction completed)
    {
        foreach ((long firstOffset, long producerId) in _ongoing)
        {
            if (producerId != completed.ProducerId)
            {
                return firstOffset;
            }
        }

        return completed.LastOffset + 1;
    }

    /// <summary>Completes a transaction. It holds back the last stable offset until its marker is below the high watermark.</summary>
    public void Complete(in CompletedTransaction completed)
    {
        _ongoing.Remove(completed.FirstOffset);
        UnreplicatedTransactions.Add(_unreplicated, completed.FirstOffset, completed.LastOffset);
    }

    /// <summary>Lets the transactions that a replay of the same log has completed hold back the last stable offset here too.</summary>
    public void TakeUnreplicatedOf(ProducerStates replayed)
    {
        foreach ((long first, long last) in replayed._unreplicated) UnreplicatedTransactions.Add(_unreplicated, first, last);
    }

    public void HighWatermarkMovedTo(long highWatermark)
    {
        while (_unreplicated.Count > 0)
        {
            (long firstOffset, long lastOffset) = FirstPair(_unreplicated);
            if (lastOffset >= highWatermark)
            {
                return;
            }

            _unreplicated.Remove(firstOffset);
        }
    }

    /// <summary>Forgets producers without an open transaction that were silent for <paramref name="expirationMs"/>.</summary>
    public void RemoveExpired(long wallClockMs, long expirationMs)
    {
        foreach ((long producerId, ProducerEntry entry) in _producers)
        {
            if (IsExpired(entry, wallClockMs, expirationMs)) Remove(producerId, isEarly: false);
        }

        Shrink();
        _guards.RemoveExpired(wallClockMs, expirationMs);
    }

    public void Clear(long endOffset)
    {
        foreach ((long producerId, _) in _producers) Memory?.Remove(producerId);
        _forgetAtCount = 0;
        _producers.Clear();
        _guards.Clear();
        _ongoing.Clear();
        _unreplicated.Clear();
        HasCopiedMarkers = false;
        EndOffset = endOffset;
    }

    /// <summary>Starts over from a snapshot taken at <paramref name="endOffset"/>.</summary>
    public void Restore(IEnumerable<ProducerRecord> records, long endOffset, long wallClockMs, long expirationMs)
    {
        Clear(endOffset);
        foreach (ProducerRecord record in records)
        {
            ProducerEntry entry = ProducerEntry.Restore(record);
            HasCopiedMarkers |= entry is { ProducerId: >= CopiedProducerIdMin, CoordinatorEpoch: >= 0 };
            if (!IsExpired(entry, wallClockMs, expirationMs)) Add(entry);
        }
    }

    /// <summary>All that a replay of the log would find, including the markers that are not replicated yet.</summary>
    public byte[] Save()
    {
        // The table may be a large part of the heap, so its only copy has the exact size, and is filled entry by entry.
        int entryBytes = _producers.Values.Sum(static entry => entry.SavedBytes());
        byte[] saved = new byte[sizeof(int) + entryBytes + (_unreplicated.Count * 2 * sizeof(long))];
        int position = 0;
        using WireBuffer buffer = new();
        buffer.WriteInt32(_producers.Count);
        foreach (ProducerEntry entry in _producers.Values)
        {
            entry.Save(buffer);
            Drain();
        }

        foreach ((long firstOffset, long markerOffset) in _unreplicated)
        {
            buffer.WriteInt64(firstOffset);
            buffer.WriteInt64(markerOffset);
        }

        Drain();
        return saved;

        void Drain()
        {
            _ = buffer.TryGetWhole(out ReadOnlyMemory<byte> written);
            written.CopyTo(saved.AsMemory(position));
            position += written.Length;
            buffer.Reset();
        }
    }

    /// <summary>Starts over from what <see cref="Save"/> has returned at <paramref name="endOffset"/>.</summary>
    public void Load(ReadOnlyMemory<byte> saved, long endOffset)
    {
        Clear(endOffset);
        WireReader reader = new(saved);
        for (int left = reader.ReadInt32(); left > 0; left--) Add(ProducerEntry.Load(ref reader));
        while (reader.Remaining > 0) UnreplicatedTransactions.Add(_unreplicated, reader.ReadInt64(), reader.ReadInt64());
    }

    /// <summary>Forgets some <see cref="IdleProducers"/>, as if they had expired.</summary>
    internal void Forget(IEnumerable<ProducerEntry> idle, bool isEarly)
    {
        foreach (ProducerEntry entry in idle) Remove(entry.ProducerId, isEarly);
        Shrink();
    }

    internal bool HasDropped => Memory is not null && _dropped?.AreWaiting(Memory) == true;

    internal bool MayHaveDropped(long producerId) => Memory is not null && _dropped?.MayInclude(producerId, Memory) == true;

    internal void DropOlderHalf()
    {
        if (Memory is null) return;
        foreach (long producerId in (_dropped ??= new()).ChooseOlderHalf(Producers, Memory)) Remove(producerId, isEarly: true);

        // Open transactions stay, and must not be sorted again for each new producer.
        _dropAtCount = Math.Max(DroppedProducers.LargeCount, Count + (Count / 8));
        _producers.TrimExcess();
    }

    // Copied records have old timestamps, and the next snapshot must still show their markers.
    private void Remove(long producerId, bool isEarly)
    {
        if (producerId >= CopiedProducerIdMin && _unreplicated.Count > 0) return;
        _producers.Remove(producerId);
        Memory?.Remove(producerId, isEarly);
    }

    private void Shrink()
    {
        _forgetAtCount = Count + (Count / 4) + IdleProducers.NewestKept;
        if (_producers.Capacity > 4 * _forgetAtCount) _producers.TrimExcess();
    }

    private void Add(ProducerEntry entry)
    {
        if (!Knows(entry.ProducerId)) Memory?.Add(entry.ProducerId);
        entry.AppliedSeconds = Memory?.NowSeconds ?? 0;
        _producers[entry.ProducerId] = entry;
        if (entry.TransactionFirstOffset >= 0) _ongoing[entry.TransactionFirstOffset] = entry.ProducerId;
    }

    private bool IsOngoing(long producerId, short producerEpoch)
        => _producers.TryGetValue(producerId, out ProducerEntry? entry) && entry.TransactionFirstOffset >= 0
            && entry.ProducerEpoch == producerEpoch;

    // A producer that bumps its epoch may start verifying its next transaction before the marker of the last one arrives, and that marker
    // already has the new epoch.
    private bool IsEndBeforeGuarded(in ProducerBatch batch)
        => batch.Marker is not null
            && _guards.Find(batch.ProducerId) is { } guard
            && guard.StartsAtZero
            && guard.ProducerEpoch >= batch.ProducerEpoch;

    private static bool IsExpired(ProducerEntry entry, long wallClockMs, long expirationMs)
        => entry.TransactionFirstOffset < 0 && wallClockMs - entry.LastTimestampMs >= expirationMs;

    private static long First(SortedDictionary<long, long> offsets) => offsets.Count == 0 ? -1 : FirstPair(offsets).Key;

    private static KeyValuePair<long, long> FirstPair(SortedDictionary<long, long> offsets)
    {
        using SortedDictionary<long, long>.Enumerator pairs = offsets.GetEnumerator();
        return pairs.MoveNext() ? pairs.Current : default;
    }
}
