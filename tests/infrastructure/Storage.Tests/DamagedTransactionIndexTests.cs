using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Damage;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>A transaction index that cannot be read is replaced only by a right one. Until then nothing acts without it.</summary>
public sealed class DamagedTransactionIndexTests : IDisposable
{
    private const int Transactions = 100;

    private static readonly LogConfig Config = TestLog.Config();

    private readonly TestDirectory _home = TestDirectory.InMemory();
    private readonly List<byte[]> _batches = [];
    private readonly AbortedTransaction[] _aborted;
    private TestLog _test;
    private long _wallClockMs = TestLog.WallClockMs;

    // Offset 0 is the committed value of a key, and 1 an aborted one. The second segment begins with its marker.
    public DamagedTransactionIndexTests()
    {
        _test = TestLog.Open(_home.Path, Config);
        Append(Keyed.Batch("key", "committed"));
        Append(Transactional(5, 0));
        Append(Batches.Marker(commit: false, 5, 0), rolls: true);
        for (int at = 0; at < Transactions; at++)
        {
            Append(Transactional(7, at));
            Append(Batches.Marker(commit: false, 7, 0));
        }

        _aborted = [.. Log.AbortedTransactions(0, long.MaxValue)];
        for (int second = 0; second < 7; second++)
        {
            _test.Store.Tick(_wallClockMs += 1_000);
            _test.WaitForLane();
        }
    }

    private PartitionLog Log => _test.Log;

    public void Dispose()
    {
        _test.Dispose();
        _home.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void With_a_damaged_marker_reads_fail_until_the_repair(bool truncates)
    {
        DamageIndex();
        DamageMarker();
        if (truncates) Log.TruncateTo(101, _wallClockMs);

        Assert.Equal(ReadStatus.Failed, Log.ReadAbortedTransactions(0, 2, onlyCached: false, out _));
        Assert.Equal(ReadStatus.Failed, Log.ReadAbortedTransactions(0, 2, onlyCached: false, out _));
        Assert.True(Log.Damage.AreTransactionsInDoubt);
        using (SegmentRepair repair = Log.Damage.BeginRepair(0, _wallClockMs)!)
        {
            repair.Add(_batches[2]);
            Assert.True(repair.TryCommit());
        }

        AbortedTransaction[] expected = [.. _aborted.Where(aborted => aborted.LastOffset < Log.LogEndOffset)];
        Assert.False(Log.Damage.AreTransactionsInDoubt);
        Assert.Equal(expected, Log.AbortedTransactions(0, long.MaxValue));
        Restart();
        Assert.Equal(expected, Log.AbortedTransactions(0, long.MaxValue));
    }

    [Fact]
    public void An_index_that_a_truncation_left_incomplete_is_not_trusted_by_the_next_start()
    {
        DamageIndex();
        DamageMarker();
        Log.TruncateTo(101, _wallClockMs);
        Restart();

        Assert.True(Log.Damage.AreTransactionsInDoubt);
    }

    [Fact]
    public void A_marker_is_not_given_up_without_the_index()
    {
        DamageIndex();
        DamageMarker();
        _ = Log.ReadAbortedTransactions(0, 2, onlyCached: false, out _);

        using SegmentRepair repair = Log.Damage.BeginRepair(0, _wallClockMs)!;
        repair.GiveUp(2, 3);
        Assert.ThrowsAny<IOException>(() => repair.TryCommit());
        Assert.False(Log.IsOffline);
    }

    [Fact]
    public void The_cleaner_keeps_the_committed_value()
    {
        DamageIndex();
        DamageMarker();
        Log.Config = Config with { IsCompacted = true };

        _ = _test.Store.CleanNext(new CleanerOptions(), _wallClockMs);

        Assert.False(Log.IsOffline);
        Assert.Equal(0, TestLog.ReadAll(Log, 0, end: 2)[0].Offset);
    }

    [Fact]
    public void The_index_of_a_compacted_segment_is_rebuilt_although_its_aborted_records_are_gone()
    {
        Append(Keyed.Batch("other", "committed"), rolls: true);
        Log.Config = Config with { IsCompacted = true };
        Assert.True(_test.Store.CleanNext(new CleanerOptions(), _wallClockMs));
        _test.WaitForLane();
        Log.Tick(_wallClockMs, idleMs: 0);
        string path = Assert.Single(Directory.GetFiles(_test.LogPath, $"*{SegmentName.TransactionIndexSuffix}"));
        byte[] index = File.ReadAllBytes(path);
        index[(50 * TransactionIndex.EntryBytes) + 9] ^= 1;
        File.WriteAllBytes(path, index);

        Assert.Equal(ReadStatus.Ok, Log.ReadAbortedTransactions(0, Log.LogEndOffset, onlyCached: false, out _));
        Assert.Equal(0, TestLog.ReadAll(Log, 0, end: 1)[0].Offset);
    }

    [Fact]
    public void A_replay_that_lacks_the_start_of_a_transaction_replaces_nothing()
    {
        Log.Tick(_wallClockMs, idleMs: 0);
        File.Delete(PathOf(SegmentName.SnapshotSuffix));
        File.WriteAllBytes(Path.Combine(_test.LogPath, SegmentName.Of(0, SegmentName.LogSuffix)), []);
        DamageIndex();

        Assert.Equal(ReadStatus.Failed, Log.ReadAbortedTransactions(0, 3, onlyCached: false, out _));
    }

    private static byte[] Transactional(long producerId, int sequence) => Keyed.Batch(
        new RecordBatchOptions { ProducerId = producerId, ProducerEpoch = 0, BaseSequence = sequence, IsTransactional = true },
        ("key", "aborted"));

    private void Append(byte[] batch, bool rolls = false)
    {
        Log.Config = rolls ? Config with { SegmentBytes = 100 } : Config;
        _batches.Add(Batches.Assigned(batch, Log.LogEndOffset, 0));
        Assert.Equal(ErrorCode.None, Log.AppendFromLeader(_batches[^1], _wallClockMs).Error);
        Log.UpdateHighWatermark(Log.LogEndOffset);
    }

    private void DamageIndex() => Flip(SegmentName.TransactionIndexSuffix, (50 * TransactionIndex.EntryBytes) + 9);

    private void DamageMarker() => Flip(SegmentName.LogSuffix, 30);

    private void Flip(string suffix, int position)
    {
        using FileStream file = new(PathOf(suffix), FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        file.Position = position;
        int value = file.ReadByte();
        file.Position = position;
        file.WriteByte((byte)(value ^ 1));
    }

    private string PathOf(string suffix) => Path.Combine(_test.LogPath, SegmentName.Of(2, suffix));

    private void Restart()
    {
        _test.Store.Close(clean: true);
        _test = TestLog.Open(_home.Path, Config);
    }
}
