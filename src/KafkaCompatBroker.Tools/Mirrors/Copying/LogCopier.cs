using System.Collections.Concurrent;
using KafkaCompatBroker.Mirroring.Batches;

namespace KafkaCompatBroker.Tools.Mirrors.Copying;

/// <summary>
/// Copies partitions from a source to a destination until it is disposed. Its thread opens each partition and gives it to a lane. After
/// any trouble on either side the partition comes back and is opened again, which proves again that the source is the same log.
/// </summary>
internal sealed class LogCopier : IDisposable
{
    private const int RetryMs = 100;
    private const int RetryMsMax = 2_000;
    private const int RetryAfterFailureMs = 60_000;

    private readonly ILogSource _source;
    private readonly ILogDestination _destination;
    private readonly TimeProvider _time;
    private readonly BlockingCollection<(PartitionCopy[] Copies, long AtMs)> _closed = [];
    private readonly Dictionary<int, CopyLane> _lanes = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Thread _thread;

    public LogCopier(ILogSource source, ILogDestination destination, CopyPace pace, TimeProvider time)
    {
        _source = source;
        _destination = destination;
        Pace = pace;
        _time = time;
        _thread = new Thread(Run) { IsBackground = true, Name = "copier" };
        _thread.Start();
    }

    public CopyPace Pace { get; }

    public void Add(IEnumerable<PartitionCopy> copies) => _closed.Add(([.. copies], 0));

    /// <summary>Afterwards nothing is in flight, and no partition changes.</summary>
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
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            foreach (PartitionCopy copy in copies) copy.Interrupt(cause.Message);
        }

        foreach (PartitionCopy copy in copies)
        {
            if (located.TryGetValue(copy, out SourceLog? source) && TryOpen(copy, copied[copy], source)) Lane(source.Lane).Add(copy);
            else Release(copy);
        }
    }

    private bool TryOpen(PartitionCopy copy, CopiedLog copied, SourceLog source)
    {
        try
        {
            copy.Open(source, new CopyCursor(copied, source.Range, copy.Rules, () => _destination.ReadLastBatch(copy, copied.Range.End)));
            return true;
        }
        catch (CopyException failure)
        {
            copy.Fail(failure);
            return false;
        }
    }

    private CopyLane Lane(int number) => _lanes.TryGetValue(number, out CopyLane? lane) ? lane
        : _lanes[number] =
            new(_source.OpenLane(number, Pace.ReadBytes(_source.Lanes)), _destination, Pace, _time, Release, _stop.Token);

    private void Release(PartitionCopy copy)
    {
        if (copy.NeedsNewCopy is { } reason)
        {
            bool isRestarted = _destination.TryRestart(copy, reason);
            copy.DecideOnNewCopy(isRestarted, _time.GetUtcNow().ToUnixTimeMilliseconds());
            if (!isRestarted) return;
        }

        // The times are rounded, so that partitions which were interrupted together are opened together.
        long pauseMs = copy.IsFailed ? RetryAfterFailureMs : Math.Min(RetryMsMax, (copy.Interruptions + 1L) * RetryMs);
        _closed.Add(([copy], (Environment.TickCount64 + pauseMs) / RetryMs * RetryMs));
    }
}
