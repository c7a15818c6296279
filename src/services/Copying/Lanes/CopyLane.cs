using System.Collections.Concurrent;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Reports;

namespace KafkaCompatBroker.Copying.Lanes;

/// <summary>
/// A thread that copies the partitions of one source broker. It reads into one of two buffers while the other is being appended, so at
/// most one append is in flight for a partition.
/// </summary>
internal sealed class CopyLane
{
    private readonly LaneReader _read;
    private readonly ILogDestination _destination;
    private readonly CopyPace _pace;
    private readonly CopyReport _report;
    private readonly Action<PartitionCopy> _release;
    private readonly CancellationToken _stop;
    private readonly BlockingCollection<PartitionCopy> _arriving = [];
    private readonly List<PartitionCopy> _copies = [];
    private readonly Thread _thread;
    private PooledFrame _free = new();
    private PooledFrame _busy = new();
    private Task _appending = Task.CompletedTask;

    /// <param name="read">The source.</param>
    /// <param name="pace">Counts and limits the bytes.</param>
    /// <param name="report">Has the clock.</param>
    /// <param name="release">Takes back a partition that is closed and has no append in flight.</param>
    /// <param name="stop">Ends the thread.</param>
    public CopyLane(
        LaneReader read, ILogDestination destination, CopyPace pace, CopyReport report, Action<PartitionCopy> release,
        CancellationToken stop)
    {
        _read = read;
        _destination = destination;
        _pace = pace;
        _report = report;
        _release = release;
        _stop = stop;
        _thread = new Thread(Run) { IsBackground = true, Name = "copy-lane" };
        _thread.Start();
    }

    public void Add(PartitionCopy copy) => _arriving.Add(copy, CancellationToken.None);

    public void Join() => _thread.Join();

    private void Run()
    {
        try
        {
            while (!_stop.IsCancellationRequested)
            {
                if (_copies.Count == 0) _copies.Add(_arriving.Take(_stop));
                while (_arriving.TryTake(out PartitionCopy? copy)) _copies.Add(copy);
                CopyOnce();
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // It was idle.
        }

        _appending.GetAwaiter().GetResult();
    }

    private void CopyOnce()
    {
        Dictionary<PartitionCopy, Fetched> fetched = Read();
        Dictionary<PartitionCopy, Piece> pieces = [];
        long wallClockMs = _report.WallClockMs;
        foreach (PartitionCopy copy in _copies)
        {
            if (copy.IsOpen && Take(copy, fetched.GetValueOrDefault(copy), wallClockMs) is { } piece) pieces[copy] = piece;
        }

        _appending.GetAwaiter().GetResult();
        _copies.RemoveAll(copy => !Continues(copy, pieces));
        if (pieces.Count == 0) return;
        _appending = AppendAsync([.. pieces.Select(static each => (each.Key, each.Value))]);
        (_free, _busy) = (_busy, _free);
        _pace.Count(pieces.Values.Sum(static piece => (long)piece.Batches.Length), _stop);

        // A mirror serves its partitions in turn. A copy with a limit ends one after the other, which makes the largest objects.
        if (pieces.Keys.First().Rules.Limit != CopyRules.NoLimit) return;
        _copies.RemoveAll(pieces.ContainsKey);
        _copies.AddRange(pieces.Keys);
    }

    private Dictionary<PartitionCopy, Fetched> Read()
    {
        List<PartitionCopy> wanted = _copies.FindAll(static copy => copy.IsOpen && !copy.Cursor.IsAtLimit && !copy.IsHeld);
        if (_copies.TrueForAll(static copy => copy.IsOpen && copy.IsHeld)) _stop.WaitHandle.WaitOne(PartitionCopy.RetryMs);
        try
        {
            return wanted.Count == 0 ? [] : _read(wanted, _free);
        }
        catch (Exception cause) when (CallFailures.Covers(cause))
        {
            // A read that has timed out may still write to its buffer.
            _free = new();
            foreach (PartitionCopy copy in wanted) copy.Interrupt(cause.Message);
            return [];
        }
    }

    private static Piece? Take(PartitionCopy copy, Fetched fetched, long wallClockMs)
    {
        try
        {
            return copy.Take(fetched, wallClockMs);
        }
        catch (Exception cause) when (CallFailures.Covers(cause))
        {
            copy.Interrupt(cause.Message);
        }

        return null;
    }

    /// <summary>Called while no append is in flight.</summary>
    private bool Continues(PartitionCopy copy, Dictionary<PartitionCopy, Piece> pieces)
    {
        if (!copy.IsOpen || copy.IsRemoved)
        {
            pieces.Remove(copy);
            _release(copy);
            return false;
        }

        copy.Settle(pieces.GetValueOrDefault(copy));
        return !copy.IsDone;
    }

    // The progress is published at once, because the next read may wait for records.
    private async Task AppendAsync((PartitionCopy Copy, Piece Piece)[] pieces)
    {
        await _destination.AppendAsync(pieces);
        foreach ((PartitionCopy copy, Piece piece) in pieces.Where(static each => each.Copy.IsOpen)) copy.Confirm(piece.Range.End);
    }
}
