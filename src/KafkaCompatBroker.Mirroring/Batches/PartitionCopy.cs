using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>
/// One partition that is being copied. It belongs in turn to the thread of the <see cref="ICopier"/>, which opens it, and to one lane.
/// The command's thread reads its progress.
/// </summary>
/// <param name="topic">The topic at the source.</param>
/// <param name="index">The partition's number.</param>
/// <param name="rules">How to copy it.</param>
public sealed class PartitionCopy(PointTopic topic, int index, CopyRules rules)
{
    public const int RetryMs = 100;
    private const int RetryMsMax = 2_000;
    private const int RetryAfterFailureMs = 60_000;

    private volatile string? _problem;
    private volatile bool _isFailed;
    private volatile bool _isOpen;
    private long _end = -1;
    private string? _warning;

    public PointTopic Topic { get; set; } = topic;

    public int Index => index;

    public TopicPartition Key { get; } = new(topic.Name, index);

    public CopyRules Rules => rules;

    /// <summary>The name and id of the topic in a destination cluster.</summary>
    public (string Name, Uuid Id) Target { get; init; }

    /// <summary>When the copy last had all of the source, or began.</summary>
    public long CompleteAtMs { get; set; }

    /// <summary>How far the destination's log start offset may follow the source's.</summary>
    public long StartMax { get; set; } = CopyRules.NoLimit;

    /// <summary>Where it is written while it is open, in a destination cluster.</summary>
    public (int Broker, int Epoch)? TargetLeader { get; set; }

    /// <summary>Where it is read while it is open.</summary>
    public SourceLog Source { get; private set; } = null!;

    public CopyCursor Cursor { get; private set; } = null!;

    public bool IsOpen => _isOpen;

    public bool IsDone { get; private set; }

    /// <summary>Whether the source has lacked an offset, as after compaction.</summary>
    public bool HasMetGap { get; private set; }

    /// <summary>Set by the command when the partition is no longer wanted.</summary>
    public bool IsRemoved { get; set; }

    /// <summary>The destination durably has the source's records below this offset; -1 until that has been proven.</summary>
    public long End => Volatile.Read(ref _end);

    /// <summary>What last kept it from going on; null since it has gone on.</summary>
    public string? Problem => _problem;

    /// <summary>Whether the problem will not pass by itself.</summary>
    public bool IsFailed => _isFailed;

    /// <summary>Why the source no longer continues the copy; null if it does.</summary>
    public string? NeedsNewCopy { get; private set; }

    /// <summary>How often it has been closed since it last went on.</summary>
    public int Interruptions { get; private set; }

    /// <summary>What the user should know and has not been told; null if there is nothing.</summary>
    public string? TakeWarning() => Interlocked.Exchange(ref _warning, null);

    /// <summary>Begins at the end of what the destination has. Returns false if the partition has failed.</summary>
    public bool TryOpen(CopiedLog copied, SourceLog source, Func<byte[]> readLastBatch)
    {
        try
        {
            Cursor = new(copied, source.Range, rules, readLastBatch);
        }
        catch (CopyException failure)
        {
            Fail(failure);
            return false;
        }

        Source = source;
        _isOpen = true;
        return true;
    }

    /// <summary>The next append; null if there is none, or if the partition has failed.</summary>
    public Piece? Take(Fetched fetched, long nowMs)
    {
        // An empty copy cannot have missed a tombstone, so its time begins with its first record.
        if (Cursor.IsEmpty) CompleteAtMs = Math.Max(CompleteAtMs, nowMs);
        try
        {
            Piece? piece = Cursor.Take(fetched, TopicProperties.MayHaveMissedDeletes(Topic.Properties, CompleteAtMs, nowMs), StartMax);
            HasMetGap |= Cursor.HasMetGap;
            if (Cursor.HasFilledInTimestamp) _warning ??= $"{Key.Topic}: batches without a largest timestamp get that of their records.";
            return piece;
        }
        catch (CopyException failure)
        {
            Fail(failure);
            return null;
        }
    }

    /// <summary>Publishes the progress. It is called while no append is in flight, with the piece that comes next.</summary>
    public void Settle(Piece? next)
    {
        if (!Cursor.IsProven) return;
        if (next is null)
        {
            Confirm(Cursor.End);
            IsDone = Cursor.IsAtLimit;
        }
        else if (next.ExpectedEnd > End)
        {
            // Another command may be copying too and win every append.
            Confirm(next.ExpectedEnd);
        }
    }

    public void Confirm(long end)
    {
        Volatile.Write(ref _end, end);
        _problem = null;
        _isFailed = false;
        Interruptions = 0;
    }

    /// <summary>It will be opened again, from what the destination then has.</summary>
    public void Interrupt(string problem)
    {
        _problem = problem;
        Interruptions++;
        _isOpen = false;
    }

    /// <summary>One that needs a new copy counts as failed only when the destination has refused to begin that.</summary>
    public void Fail(CopyException failure)
    {
        Interrupt(failure.Message);
        if (failure.NeedsNewCopy) NeedsNewCopy = failure.Message;
        else _isFailed = true;
    }

    /// <summary>Called when it is closed and has no append in flight. Returns the pause before it is opened; null for never.</summary>
    /// <param name="tryRestart">Begins a new copy for a reason, if that destroys nothing.</param>
    /// <param name="nowMs">The Unix time.</param>
    public long? Release(Func<PartitionCopy, string, bool> tryRestart, long nowMs)
    {
        if (NeedsNewCopy is { } reason)
        {
            _isFailed = !tryRestart(this, reason);
            if (_isFailed) return null;
            NeedsNewCopy = null;
            CompleteAtMs = nowMs;
            _end = -1;
        }

        return IsFailed ? RetryAfterFailureMs : Math.Min(RetryMsMax, (Interruptions + 1L) * RetryMs);
    }

    /// <summary>Interrupts or fails it, as the error of a broker deserves.</summary>
    public void Refuse(ICluster cluster, ErrorCode error, string? message, string right)
    {
        string problem = cluster.Explain(error, message, right);
        if ((error.IsRetriable() && error != ErrorCode.CorruptMessage) || error == ErrorCode.OffsetOutOfRange) Interrupt(problem);
        else Fail(new(problem));
    }
}
