using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

namespace KafkaCompatBroker.Simulation.Groups;

/// <summary>A log with aborted batches and holes, and what each of its records has been through in a share group.</summary>
internal sealed class SharedRecords
{
    public const int BatchRecordsMax = 8;

    private readonly SortedList<long, Fate> _fates = [];
    private readonly DeliveryLimits _limits;

    public SharedRecords(SimulatedRandom random, DeliveryLimits limits, LogAge age)
    {
        _limits = limits;
        for (long next = age.Draw(); Batches.Count < 25; next = Batches[^1].Last + 1)
        {
            if (random.Chance(100)) next += random.Next(1_000) + age.Draw();
            Batches.Add(new(next, next + random.Next(BatchRecordsMax), HasRecords: !random.Chance(150)));
            for (long offset = next; Batches[^1].HasRecords && offset <= Batches[^1].Last; offset++) _fates.Add(offset, new());
        }
    }

    public List<ReadBatch> Batches { get; } = [];

    /// <summary>The first record with which the group is not done; null when there is none.</summary>
    public long? FirstOpen =>
        _fates.Where(static entry => !entry.Value.IsSettled || entry.Value.OwesLetter).Select(static entry => (long?)entry.Key)
        .FirstOrDefault();

    public int HeldCount => _fates.Values.Count(static fate => fate.Holder is not null);

    /// <summary>What a member may acknowledge.</summary>
    public IEnumerable<long> HeldBy(string member) =>
        _fates.Where(entry => entry.Value.Holder == member && entry.Value.Said is null).Select(static entry => entry.Key);

    public void Delivered(string member, AcquiredRange range, long nowMs)
    {
        for (long offset = range.First; offset <= range.Last; offset++)
        {
            string? wrong = _fates.GetValueOrDefault(offset) switch
            {
                null => "is no record",
                { Holder: { } holder } => $"is held by {holder}",
                { IsSettled: true } => "is settled",
                { Deliveries: var count } when count + 1 != range.DeliveryCount => $"was delivered {count} times",
                _ => null,
            };
            if (wrong is not null) throw new InvariantViolation("delivery", $"{member} got {range}, but {offset} {wrong}");
            Fate fate = _fates[offset];
            (fate.Holder, fate.LockEndMs, fate.Deliveries) = (member, nowMs + _limits.LockMs, range.DeliveryCount);
        }
    }

    public void Said(long offset, AcknowledgeType type, long nowMs)
    {
        if (type == AcknowledgeType.Renew) _fates[offset].LockEndMs = nowMs + _limits.LockMs;
        else _fates[offset].Said = type;
    }

    /// <summary>The pending acknowledgements take effect now, either all or none.</summary>
    public void WriteEnded(bool isWritten)
    {
        foreach (Fate fate in _fates.Values)
        {
            if (isWritten && fate.Said is { } type) Return(fate, type);
            fate.Said = null;
        }
    }

    /// <summary>Releases the expired locks and those of a member that has left.</summary>
    public void Expire(long nowMs, string? gone = null)
    {
        foreach (Fate fate in _fates.Values.Where(static fate => fate.Holder is not null))
        {
            if (fate.Holder == gone) fate.LockEndMs = 0;
            if (fate.Said is null && fate.LockEndMs <= nowMs) Return(fate, AcknowledgeType.Release);
        }
    }

    public void Sent(DeadLetter letter)
    {
        if (_fates.GetValueOrDefault(letter.Offset) is not { OwesLetter: true } fate)
        {
            throw new InvariantViolation("dead letters", $"{letter} was not given up, or was sent before");
        }

        fate.OwesLetter = false;
    }

    /// <summary>The next leader knows only the persisted state, and members hold no records from it.</summary>
    public void LeaderChanged()
    {
        foreach (Fate fate in _fates.Values.Where(static fate => fate.Holder is not null))
        {
            (fate.Holder, fate.Said, fate.Deliveries) = (null, null, fate.Deliveries - 1);
        }
    }

    private void Return(Fate fate, AcknowledgeType type)
    {
        fate.Holder = null;
        fate.IsSettled = type != AcknowledgeType.Release || fate.Deliveries >= _limits.Deliveries;
        fate.OwesLetter = _limits.HasDeadLetters && fate.IsSettled && type is AcknowledgeType.Release or AcknowledgeType.Reject;
    }

    private sealed class Fate
    {
        public string? Holder { get; set; }

        public long LockEndMs { get; set; }

        public int Deliveries { get; set; }

        public AcknowledgeType? Said { get; set; }

        public bool IsSettled { get; set; }

        public bool OwesLetter { get; set; }
    }
}
