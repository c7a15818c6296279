using System.Diagnostics.CodeAnalysis;
using System.Text;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>A node whose files are copied while it runs, and all that was ever written to its log. Each batch has one record.</summary>
internal sealed class RunningNode : IDisposable
{
    public const long DeleteRetentionMs = 1_000_000;

    private static readonly CleanerOptions Cleaner = new() { DedupeBufferBytes = 64 * 1024 };

    private readonly TestDirectory _home = TestDirectory.InMemory();
    private readonly int _seed;
    private readonly List<Kept> _committed = [];
    private readonly Dictionary<long, List<Kept>> _open = [];
    private readonly int[] _sequences = new int[3];
    private TestLog _test;
    private long _wallClockMs = TestLog.WallClockMs;

    public RunningNode(LogConfig config, int seed)
    {
        (Config, _seed, Random) = (config, seed, new(seed));
        Start();
    }

    public LogConfig Config { get; }

    public Random Random { get; }

    public string Path => _home.Path;

    public PartitionLog Log => _test.Log;

    [MemberNotNull(nameof(_test))]
    public void Start()
    {
        _test = TestLog.Open(Path, Config);
        _test.Store.BeginRun(brokerEpoch: 1);
    }

    public void Stop(bool isClean)
    {
        if (isClean) _test.Store.Close(clean: true);
        _test.Kill();
    }

    public void Work()
    {
        Write(Random.Next(5, 25));
        TestLog.WaitForLane(_test.Store);
        if (Config.IsCompacted) _test.Store.CleanNext(Cleaner, _wallClockMs);
        else Log.DeleteOldSegments(_wallClockMs);
        TestLog.Tick(_test.Store, _wallClockMs);
    }

    public void WorkUntilTombstonesExpire()
    {
        for (int round = 0; round < 4; round++)
        {
            _wallClockMs += DeleteRetentionMs;
            Work();
            Work();
        }

        Write(40);
        TestLog.Tick(_test.Store, _wallClockMs);
    }

    /// <summary>Lists the files, and copies those that still exist: by name like rsync, or in any order like cp and tar.</summary>
    public void CopyTo(string target, int busyPercent)
    {
        string[] files = [.. Directory.GetFiles(Path, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];
        if (Random.Next(2) == 0) Random.Shuffle(files);
        foreach (string file in files.Where(static file => !file.EndsWith(".lock", StringComparison.Ordinal)))
        {
            if (Random.Next(100) < busyPercent) Work();
            string copied = System.IO.Path.Combine(target, System.IO.Path.GetRelativePath(Path, file));
            Directory.CreateDirectory(System.IO.Path.GetDirectoryName(copied)!);
            if (File.Exists(file)) File.Copy(file, copied, overwrite: true);
        }
    }

    public void CheckThatNothingIsMissedIn(TestLog copy)
    {
        long start = Math.Max(Log.LogStartOffset, copy.Log.LogStartOffset);
        foreach (Kept record in ReadCommitted(Log).Where(record => record.Offset >= start && record.Offset < copy.Log.LogEndOffset))
        {
            if (copy.Log.Damage.Skip(record.Offset) > record.Offset) continue;
            _ = RecordBatchView.TryRead(TestLog.ReadBytes(copy.Log, record.Offset, bytesMax: 1), out RecordBatchView batch);
            Assert.Equal((_seed, record.Offset), (_seed, batch.BaseOffset));
        }
    }

    public void CheckRecordsOf(TestLog copy)
    {
        List<Kept> served = ReadCommitted(copy.Log);
        long end = copy.Log.LastStableOffset;
        long start = Math.Max(Log.LogStartOffset, copy.Log.LogStartOffset);
        Assert.Empty(served.Except(_committed).Select(record => $"seed {_seed} serves the aborted {record}"));
        Assert.Empty(ReadCommitted(Log).Where(record => record.Offset >= start && record.Offset < end).Except(served)
            .Select(record => $"seed {_seed} lacks {record}"));
    }

    /// <summary>Once its own cleaner has removed the tombstones, the copy must have no value that one of them had deleted.</summary>
    public void CheckKeysAfterCompactionOf(TestLog copy)
    {
        long end = copy.Log.LastStableOffset;
        for (int round = 1; round <= 3; round++)
        {
            copy.Append(Keyed.Batch("filler", new string('x', Config.SegmentBytes - 100)));
            copy.Log.UpdateHighWatermark(copy.Log.LogEndOffset);
            copy.Store.CleanNext(Cleaner, _wallClockMs + (round * 2 * DeleteRetentionMs));
        }

        IEnumerable<Kept> outdated =
            from same in ReadCommitted(copy.Log).Where(record => record.Offset < end).GroupBy(static record => record.Key)
            let later = _committed.Where(record => record.Key == same.Key && record.Offset > same.Last().Offset)
            where same.Last().Value is not null && later.Any() && later.All(record => record.Offset < end)
            select same.Last();
        Assert.Empty(outdated.Select(record => $"seed {_seed} ends with {record}"));
    }

    public void Dispose()
    {
        _test.Dispose();
        _home.Dispose();
    }

    // As a consumer with read_committed does it.
    private static List<Kept> ReadCommitted(PartitionLog log)
    {
        long start = log.LogStartOffset;
        Queue<AbortedTransaction> ahead = new(log.AbortedTransactions(start, long.MaxValue).OrderBy(static each => each.FirstOffset));
        HashSet<long> aborting = [], visible = [];
        Keyed.Visit(log, start, (in RecordBatchView batch) =>
        {
            while (ahead.Count > 0 && ahead.Peek().FirstOffset <= batch.LastOffset) aborting.Add(ahead.Dequeue().ProducerId);
            if (batch.IsControl) aborting.Remove(batch.ProducerId);
            else if (!aborting.Contains(batch.ProducerId)) visible.Add(batch.BaseOffset);
        });
        log.UpdateHighWatermark(log.LogEndOffset);
        return Keyed.ReadAll(log, start).FindAll(record => visible.Contains(record.Offset) && record.Offset < log.LastStableOffset);
    }

    private void Write(int batches)
    {
        for (; batches > 0; batches--)
        {
            int producerId = Random.Next(-2, _sequences.Length);
            if (_open.ContainsKey(producerId) && Random.Next(2) == 0) EndTransaction(producerId);
            else WriteRecord(producerId);
        }

        Log.UpdateHighWatermark(Log.LogEndOffset);
    }

    // Where timestamps fall, a segment keeps its time index when later ones are merged into it.
    private long NextTimestampMs() => 1_000_000 + (_seed % 3 == 0 ? Log.LogEndOffset : -Log.LogEndOffset);

    private void WriteRecord(int producerId)
    {
        long offset = Log.LogEndOffset;
        Kept record = new(offset, NextTimestampMs(), $"key-{Random.Next(40)}", Random.Next(5) == 0 ? null : $"value-{offset}");
        RecordBatchBuilder batch = new(producerId < 0 ? new()
            : new() { ProducerId = producerId, ProducerEpoch = 0, BaseSequence = _sequences[producerId]++, IsTransactional = true });
        byte[]? value = record.Value is null ? null : Encoding.UTF8.GetBytes(record.Value);
        batch.Append(record.TimestampMs, Encoding.UTF8.GetBytes(record.Key!), value);
        Assert.Equal(ErrorCode.None, _test.Append(batch.Build()).Error);
        if (producerId >= 0) _open.TryAdd(producerId, []);
        _open.GetValueOrDefault(producerId, _committed).Add(record);
    }

    private void EndTransaction(int producerId)
    {
        bool commits = Random.Next(2) == 0;
        _open.Remove(producerId, out List<Kept>? records);
        if (commits) _committed.AddRange(records!);
        byte[] marker = Batches.Marker(commits, producerId, 0, timestampMs: NextTimestampMs());
        Assert.Equal(ErrorCode.None, _test.Append(marker, origin: AppendOrigin.Coordinator).Error);
    }
}
