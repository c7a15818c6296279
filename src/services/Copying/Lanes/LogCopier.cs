using System.Collections.Concurrent;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Reports;

namespace KafkaCompatBroker.Copying.Lanes;

/// <summary>
/// Copies partitions from a source to a destination until it is disposed. Its thread opens each partition and gives it to a lane. After
/// any trouble on either side the partition comes back and is opened again, which proves again that the source is the same log.
/// </summary>
public sealed class LogCopier : ICopier
{
    private readonly ILogSource _source;
    private readonly ILogDestination _destination;
    private readonly CopyPace _pace;
    private readonly CopyReport _report;
    private readonly BlockingCollection<(PartitionCopy[] Copies, long AtMs)> _closed = [];
    private readonly Dictionary<int, CopyLane> _lanes = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Thread _thread;

    public LogCopier(ILogSource source, ILogDestination destination, CopyPace pace, CopyReport report)
    {
        _source = source;
        _destination = destination;
        _pace = pace;
        _report = report;
        _thread = new Thread(Run) { IsBackground = true, Name = "copier" };
        _thread.Start();
    }

    public long Bytes => _pace.Bytes;

    public bool IsThrottled => _pace.IsHoldingBack;

    public void Throttle(long bytes) => _pace.Count(bytes, _stop.Token, isCopied: false);

    public void Add(IEnumerable<PartitionCopy> copies) => _closed.Add(([.. copies], 0));

    public void Dispose()
    {
        _stop.Cancel();
        _thread.Join();
        foreach (CopyLane lane in _lanes.Values) lane.Join();
    }

    private void Run()
    {
        PriorityQueue<PartitionCopy[], long> waiting = new();
        try
        {
            while (true)
            {
                int waitMs = waiting.TryPeek(out _, out long dueMs) ? (int)Math.Max(0, dueMs - Environment.TickCount64) : Timeout.Infinite;
                for (; _closed.TryTake(out var closed, waitMs, _stop.Token); waitMs = 0) waiting.Enqueue(closed.Copies, closed.AtMs);
                List<PartitionCopy> due = [];
                while (waiting.TryPeek(out _, out dueMs) && dueMs <= Environment.TickCount64) due.AddRange(waiting.Dequeue());
                due.RemoveAll(static copy => copy.IsRemoved);
                if (due.Count > 0) Open(due);
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // It has been disposed.
        }
    }

    private void Open(List<PartitionCopy> copies)
    {
        Dictionary<PartitionCopy, CopiedLog> copied = [];
        Dictionary<PartitionCopy, SourceLog> located = [];
        try
        {
            copied = _destination.Open(copies);
            if (copied.Count > 0) located = _source.Locate([.. copied.Keys]);
        }
        catch (Exception cause) when (CallFailures.Covers(cause))
        {
            foreach (PartitionCopy copy in copies) copy.Interrupt(cause.Message);
        }

        foreach (PartitionCopy copy in copies)
        {
            if (located.TryGetValue(copy, out SourceLog? source) && TryOpen(copy, copied[copy], source)) Lane(source.Lane).Add(copy);
            else Release(copy);
        }
    }

    private bool TryOpen(PartitionCopy copy, CopiedLog copied, SourceLog source) =>
        copy.TryOpen(copied, source, () => _destination.ReadLastBatch(copy, copied.Range.End));

    private CopyLane Lane(int number) => _lanes.TryGetValue(number, out CopyLane? lane) ? lane
        : _lanes[number] =
            new(_source.OpenLane(number, _pace.ReadBytes(_source.Lanes)), _destination, _pace, _report, Release, _stop.Token);

    private void Release(PartitionCopy copy)
    {
        if (copy.Release(_destination.TryRestart, _report.WallClockMs) is not { } pauseMs) return;

        // The times are rounded, so that partitions which were interrupted together are opened together.
        _closed.Add(([copy], (Environment.TickCount64 + pauseMs) / PartitionCopy.RetryMs * PartitionCopy.RetryMs));
    }
}
