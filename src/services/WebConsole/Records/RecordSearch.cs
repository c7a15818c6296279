using System.Net;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>Takes what is needed of a record that a search wants, whose schemas are loaded. Null leaves it out.</summary>
internal delegate FoundRecord? RecordKeeper(int partition, RecordBatchView batch, RecordView record);

/// <summary>
/// One step through the records of a topic: its partitions merged by time, until a page is full or the time of a step is over. Nothing is
/// kept between steps; the page sends back the ranges that are left.
/// </summary>
/// <param name="inTurn">Runs work within the broker's limit on decoding.</param>
internal sealed class RecordSearch(
    ClusterLink link, RecordDecoder decoder, TextFilter text, FieldFilter fields,
    Func<Func<WorkBudget, SchemaUse?>, Task<SchemaUse?>> inTurn, TimeProvider time)
{
    private const int HeldMin = 2;

    // After each step the user sees the progress and the results, and can stop.
    private static readonly TimeSpan StepTime = TimeSpan.FromMilliseconds(500);

    private readonly PooledFrame _frame = new();
    private bool _isInterrupted;
    private TimeSpan _lookedTime;
    private long? _turnBeganTicks;

    public RecordDecoder Decoder => decoder;

    /// <summary>The newest first.</summary>
    public bool IsBackward { get; init; }

    public required RecordKeeper Keep { get; init; }

    /// <summary>Earlier records do not match. Some may follow the first that is late enough, with which a range begins.</summary>
    public long? SinceMs { get; init; }

    /// <summary>Later records do not match. Timestamps need not rise with the offsets, so no range is cut for it.</summary>
    public long? UntilMs { get; init; }

    public bool HasFilter => !text.IsEmpty || !fields.IsEmpty || UntilMs is not null;

    /// <summary>No step continues this one, so when its time is over it returns what it has, even if that leaves gaps.</summary>
    public bool IsLive { get; init; }

    /// <summary>By partition, the <see cref="PartitionScan.ReachedMs"/> of the previous step.</summary>
    public Dictionary<int, double?> ReachedMs { get; init; } = [];

    /// <summary>Reads as a consumer with read_committed, in ranges that end before the first open transaction.</summary>
    public bool IsCommittedOnly { get; init; }

    /// <summary>Whether <see cref="Keep"/> decodes. If neither it nor a filter does, no schema is loaded.</summary>
    public bool KeepsDecoded { get; init; } = true;

    /// <summary>The step ends when the records that it has kept take so much memory.</summary>
    public long KeptBytesMax { get; init; } = long.MaxValue;

    public long KeptBytes { get; set; }

    public bool IsFull => KeptBytes >= KeptBytesMax;

    public bool NeedsSchemas => KeepsDecoded || !text.IsEmpty || !fields.IsEmpty;

    public long BytesRead { get; private set; }

    /// <summary>Finds the records that could not be evaluated, in place of those that match.</summary>
    public bool FindsUnevaluated { get; init; }

    /// <summary>Why the first such record could not be evaluated.</summary>
    public string? FirstDoubt { get; set; }

    public bool HasProgressed { get; private set; }

    /// <summary>Whether looking at records has used up the step, which then ends even inside a batch. Waiting does not count.</summary>
    public bool IsOutOfTime => decoder.IsOverBudget
        || _lookedTime + (_turnBeganTicks is { } began ? time.GetElapsedTime(began) : TimeSpan.Zero) >= TimeOfStep;

    // Without a filter little is read, and the order is worth waiting for.
    private TimeSpan TimeOfStep => StepTime * (HasFilter ? 1 : 10);

    /// <summary>The lowest comes first.</summary>
    public double RankOf(double timestampMs) => IsBackward ? -timestampMs : timestampMs;

    public async Task<(List<FoundRecord> Found, List<PartitionScan> Scans)> RunAsync(
        List<(LedPartition Partition, OffsetRange Range)> ranges, int limit, CancellationToken cancellation)
    {
        int heldMax = Math.Max(HeldMin, limit / Math.Max(1, ranges.Count(static entry => entry.Range.Count > 0)));
        List<PartitionScan> scans = ranges.ConvertAll(entry => new PartitionScan(this, entry.Partition, entry.Range, heldMax)
        {
            ReachedMs = ReachedMs.GetValueOrDefault(entry.Partition.Index),
        });
        List<FoundRecord> found = [];
        long began = time.GetTimestamp();

        // A record is taken only when no other partition can have one that comes before it.
        while (found.Count < limit)
        {
            cancellation.ThrowIfCancellationRequested();
            bool mayRead = !HasProgressed || HasTimeSince(began);
            PartitionScan? first = scans.Where(scan => scan.Next is not null || (scan.MustRead && (mayRead || !IsLive)))
                .MinBy(scan => (scan.ReachedMs is { } reachedMs ? RankOf(reachedMs) : double.NegativeInfinity, scan.MustRead));
            if (first is null || (first.MustRead && !mayRead)) break;
            if (first.MustRead) await ReadAsync(first).WithoutHostPool();
            else found.Add(first.Take());
        }

        return (found, scans);
    }

    /// <summary>Goes through one partition after the other, the oldest first, until the step is full or its time is over.</summary>
    public async Task<(List<(int Partition, FoundRecord Record)> Found, List<PartitionScan> Scans)> RunInOrderAsync(
        List<(LedPartition Partition, OffsetRange Range)> ranges, CancellationToken cancellation)
    {
        List<PartitionScan> scans = ranges.ConvertAll(entry => new PartitionScan(this, entry.Partition, entry.Range, int.MaxValue));
        List<(int, FoundRecord)> found = [];
        long began = time.GetTimestamp();
        foreach (PartitionScan scan in scans)
        {
            while (scan.MustRead && !IsFull && (!HasProgressed || HasTimeSince(began)))
            {
                cancellation.ThrowIfCancellationRequested();
                await ReadAsync(scan).WithoutHostPool();
                while (scan.Next is not null) found.Add((scan.Index, scan.Take()));
            }
        }

        return (found, scans);
    }

    /// <summary>Looks at records in a turn. The work returns a schema that it needs to go on, or null.</summary>
    public Task<SchemaUse?> LookAsync(Func<SchemaUse?> look) => inTurn(budget =>
    {
        decoder.Budget = budget;
        long began = time.GetTimestamp();
        _turnBeganTicks = began;
        SchemaUse? missing = look();
        _lookedTime += time.GetElapsedTime(began);
        _turnBeganTicks = null;
        return missing;
    });

    /// <summary>Gives more time to a step that would otherwise end where it began.</summary>
    public void Extend()
    {
        _lookedTime = TimeSpan.Zero;
        decoder.IsOverBudget = false;
    }

    /// <param name="doubt">Why it is not known whether the record matches; null if that is known.</param>
    public bool Matches(RecordView record, out string? doubt)
    {
        doubt = null;
        if (record.TimestampMs < SinceMs || record.TimestampMs > UntilMs) return false;
        try
        {
            bool hasText = text.Matches(record, decoder);
            if (!hasText && text.Doubt is null) return false;
            bool hasFields = fields.Matches(record, decoder);
            if (hasText && hasFields) return true;
            if (hasFields || fields.Doubt is not null) doubt = hasText ? fields.Doubt : text.Doubt;
        }
        catch (WorkBudgetException cause)
        {
            decoder.IsOverBudget = true;
            doubt = cause.Message;
        }

        return false;
    }

    /// <inheritdoc cref="TransactionStates.FetchAsync"/>
    public async Task<(ReadOnlyMemory<byte>, Dictionary<long, string>)> FetchAsync(LedPartition partition, long offset, int bytesMax)
    {
        var fetched = await TransactionStates.FetchAsync(link, partition, offset, bytesMax, _frame).WithoutHostPool();
        BytesRead += fetched.Batches.Length;
        return fetched;
    }

    public async Task<long> FindStartAsync(LedPartition partition) =>
        (await link.FindRangesAsync([partition]).WithoutHostPool()).GetValueOrDefault(partition.Key)?.Start
        ?? throw new IOException($"The leader of {partition.Key} does not respond.");

    private bool HasTimeSince(long began) => !_isInterrupted && !decoder.IsOverBudget && time.GetElapsedTime(began) < TimeOfStep;

    private async Task ReadAsync(PartitionScan scan)
    {
        try
        {
            await scan.ReadAsync().WithoutHostPool();
            HasProgressed = true;
        }
        catch (RefusedCallException cause) when (HasProgressed && cause.Status == HttpStatusCode.ServiceUnavailable)
        {
            // A quota would stop every step at the same place. If the error lasts, the next step reports it.
            scan.Forget();
            _isInterrupted = true;
        }
    }
}
