using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>The rule: a start from a recovery state ends as one that reads every batch does, whatever has become of the files.</summary>
public sealed class RecoveryStateTests : IDisposable
{
    private const int LargeBytes = 300_000;
    private static readonly LogConfig Config = TestLog.Config() with { IndexIntervalBytes = 200, SegmentBytes = 4 * LargeBytes };

    private readonly TestDirectory _home = new();
    private long _wallClockMs = TestLog.WallClockMs;
    private int _epoch;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 20)];

    private string StatePath => PathOf(RecoveryState.FileName);

    public void Dispose() => _home.Dispose();

    [Fact]
    public void A_start_after_a_kill_reads_only_what_follows_the_state()
    {
        WriteAndKill();

        Assert.InRange(AssertAsFullRecovery(), 1, LargeBytes / 10);
    }

    [Fact]
    public void With_many_producers_the_log_is_still_fsynced_but_their_state_waits_until_the_log_has_grown_by_its_size()
    {
        using (TestLog test = TestLog.Open(_home.Path, Config with { SegmentBytes = 100 * LargeBytes }))
        {
            for (int producerId = 0; producerId < 20_000; producerId++) test.Append(Batches.Produced(producerId, 0, 0, 1), _epoch);
            test.Append(Batches.Sized(3 * LargeBytes), _epoch);
            test.Append(Batches.Sized(3 * LargeBytes), _epoch);
            PassTime(test);
            byte[] first = File.ReadAllBytes(StatePath);

            test.Append(Batches.Sized(LargeBytes), _epoch);
            PassTime(test);
            Assert.Equal(test.Log.LogEndOffset, test.Log.RecoveryPoint);
            Assert.Equal(RecoveryState.Parse(first)!.End, RecoveryState.Parse(File.ReadAllBytes(StatePath))!.End);

            for (int count = 0; count < 8; count++) test.Append(Batches.Sized(LargeBytes), _epoch);
            test.Append(Batches.Of("last"), _epoch);
            PassTime(test);
            Assert.Equal(test.Log.LogEndOffset, RecoveryState.Parse(File.ReadAllBytes(StatePath))!.End.NextOffset);
        }

        Assert.InRange(AssertAsFullRecovery(), 1, LargeBytes);
    }

    [Fact]
    public void Saving_many_producers_makes_one_copy_of_them()
    {
        ProducerStates states = new();
        states.Restore(Enumerable.Range(0, 20_000).Select(static id => new ProducerRecord(id, 0, 0, id, 0, 1, -1, -1)), 20_000, 1, 1_000);
        LocalFileStore store = new(_home.Path);
        RecoveryStateFile file = new(store, _home.Path);

        long before = GC.GetAllocatedBytesForCurrentThread();
        file.Write(new(0, new(1, 1), default, states.Save()), SyncedWrites.Unsynced(store));
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        ReadOnlyMemory<byte> saved = file.Load([RecoveryState.FileName])!.Producers;
        Assert.InRange(allocated, 0, saved.Length * 5 / 4);
        ProducerStates loaded = new();
        loaded.Load(saved, 20_000);
        Assert.Equal(Enumerable.Range(0, 20_000).Select(static id => (long)id), loaded.Producers.Select(static each => each.LastOffset));
    }

    [Fact]
    public void The_state_outlasts_a_clean_restart()
    {
        WriteAndKill();
        using (TestLog test = TestLog.Open(_home.Path, Config)) test.Store.Close(clean: true);
        using (TestLog test = TestLog.Open(_home.Path, Config)) AppendSome(test, new Random(2));

        Assert.InRange(AssertAsFullRecovery(), 1, LargeBytes / 10);
    }

    [Theory]
    [InlineData(RecoveryState.FileName)]
    [InlineData("00000000000000000000.index")]
    [InlineData("00000000000000000000.timeindex")]
    [InlineData("00000000000000000000.txnindex")]
    [InlineData(EpochCheckpoint.FileName)]
    public void A_damaged_file_means_the_full_recovery(string name)
    {
        WriteAndKill();
        byte[] content = File.ReadAllBytes(PathOf(name));
        content[7] ^= 3;
        File.WriteAllBytes(PathOf(name), content);

        Assert.True(AssertAsFullRecovery() > LargeBytes);
    }

    [Theory]
    [InlineData(RecoveryState.FileName)]
    [InlineData("00000000000000000000.index")]
    public void An_unreadable_file_means_the_full_recovery(string name)
    {
        WriteAndKill();

        Assert.True(AssertAsFullRecovery(unreadable: PathOf(name)) > LargeBytes);
        Assert.False(File.Exists(StatePath));
    }

    [Fact]
    public void The_state_of_another_log_with_the_same_sizes_is_not_used()
    {
        WriteAndKill();
        byte[] state = File.ReadAllBytes(StatePath);
        using (TestLog test = TestLog.Open(_home.Path, Config)) test.Log.TruncateTo(0, _wallClockMs);
        Assert.False(File.Exists(StatePath));
        WriteAndKill();
        File.WriteAllBytes(StatePath, state);

        Assert.True(AssertAsFullRecovery() > LargeBytes);
    }

    [Fact]
    public void Damage_in_what_the_start_has_not_read_is_not_served()
    {
        WriteAndKill();
        string segment = PathOf(SegmentName.Of(0, SegmentName.LogSuffix));
        byte[] content = File.ReadAllBytes(segment);
        content[LargeBytes / 2] ^= 1;
        File.WriteAllBytes(segment, content);

        using TestLog test = TestLog.Open(_home.Path, Config);

        Assert.Equal(ReadStatus.Corrupt, test.Log.Read(0, int.MaxValue, long.MaxValue, atLeastOneBatch: true).Status);
        Assert.Equal(test.Log.LogEndOffset - 1, TestLog.ReadAll(test.Log, 1).Count);
    }

    [Fact]
    public void A_retry_of_any_of_the_last_five_batches_is_still_a_duplicate()
    {
        byte[][] batches = [.. Enumerable.Range(0, ProducerEntry.BatchesKept).Select(sequence => Batches.Produced(1, 0, sequence))];
        using (TestLog test = TestLog.Open(_home.Path, Config))
        {
            test.Append(Batches.Sized(LargeBytes));
            Array.ForEach(batches, batch => test.Append(batch));
            PassTime(test);
        }

        using TestLog reopened = TestLog.Open(_home.Path, Config);

        Assert.True(File.Exists(StatePath));
        Assert.All(batches, batch => Assert.True(reopened.Append(batch).IsDuplicate));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Any_history_of_appends_truncations_and_restarts_keeps_the_rule(int seed)
    {
        Random random = new(seed);
        for (int run = 0; run < 3; run++)
        {
            using (TestLog test = TestLog.Open(_home.Path, Config))
            {
                for (int step = random.Next(1, 5); step > 0; step--)
                {
                    test.Append(Batches.Sized(LargeBytes), _epoch);
                    AppendSome(test, random);
                    if (random.Next(3) > 0) PassTime(test);
                    if (random.Next(2) == 0) AppendSome(test, random);
                    if (random.Next(3) == 0) test.Log.TruncateTo(Math.Max(0, test.Log.LogEndOffset - random.Next(60)), _wallClockMs);
                }

                if (random.Next(4) == 0) test.Store.Close(clean: true);
            }

            AssertAsFullRecovery();
        }
    }

    private static string[] Describe(PartitionLog log) =>
    [
        $"end {log.LogEndOffset}, {log.SizeBytes} bytes, {log.MaxTimestamp()}, {string.Join(' ', log.Epochs)}",
        .. log.Producers.Active().Select(producer => $"{producer}").Order(StringComparer.Ordinal),
        .. log.AbortedTransactions(0, long.MaxValue).Select(transaction => $"{transaction}"),
        .. Enumerable.Range(0, 20).Select(step => $"{log.FindByTimestamp(step * 500)}"),
        .. TestLog.ReadAll(log, 0, bytesMax: 1).Select(record => $"{record.Offset} {record.Value.Length}"),
    ];

    // Returns the bytes that the start has read from segments.
    private long AssertAsFullRecovery(string? unreadable = null)
    {
        using TestDirectory copy = new();
        foreach (string file in Directory.GetFiles(_home.Path, "*", SearchOption.AllDirectories).Where(file => file != StatePath))
        {
            FileInfo target = new(Path.Combine(copy.Path, Path.GetRelativePath(_home.Path, file)));
            target.Directory!.Create();
            File.Copy(file, target.FullName);
        }

        FaultyFileStore? disk = null;
        using TestLog full = TestLog.Open(copy.Path, Config);
        using TestLog resumed = TestLog.Open(_home.Path, Config, path => disk = new(path) { BeforeReadAll = Fail, BeforeOpen = Fail });
        long bytesRead = disk!.BytesRead;
        Assert.Equal(Describe(full.Log), Describe(resumed.Log));
        return bytesRead;

        void Fail(string file)
        {
            if (file == unreadable) throw new IOException("Input/output error");
        }
    }

    private void WriteAndKill()
    {
        using TestLog test = TestLog.Open(_home.Path, Config);
        Random random = new(1);
        test.Append(Batches.Sized(LargeBytes), ++_epoch);
        AppendSome(test, random);
        PassTime(test);
        AppendSome(test, random);
    }

    private void AppendSome(TestLog test, Random random)
    {
        for (int count = 0; count < 40; count++)
        {
            (long producerId, long timestampMs) = (random.Next(4), random.Next(10_000));
            byte[] batch = random.Next(3) == 0
                ? Batches.Marker(commit: random.Next(2) == 0, producerId, 0, 0, timestampMs)
                : Batches.Produced(producerId, 0, count, random.Next(1, 3), transactional: true, timestampMs);
            if (random.Next(20) == 0) _epoch++;
            Assert.Equal(default, test.Log.AppendFromLeader(Batches.Assigned(batch, test.Log.LogEndOffset, _epoch), _wallClockMs).Error);
        }
    }

    private void PassTime(TestLog test)
    {
        for (int second = 0; second < 32; second++) test.Store.Tick(_wallClockMs += 1_000);
        test.WaitForLane();
    }

    private string PathOf(string name) => Path.Combine(_home.Path, TestLog.Partition.ToString(), name);
}
