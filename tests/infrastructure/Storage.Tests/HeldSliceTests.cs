using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>What happens to a log while a reader holds a span of its mapped records.</summary>
public class HeldSliceTests
{
    [MappingFact]
    public void Records_survive_a_truncation() => Survives(static test =>
    {
        test.Log.TruncateTo(1, TestLog.WallClockMs);
        test.Append(Keyed.Batch("other", new string('y', 20_000)));
    });

    [MappingFact]
    public void Records_survive_a_full_truncation() => Survives(static test => test.Log.TruncateFullyAndStartAt(0, TestLog.WallClockMs));

    [MappingFact]
    public void Records_survive_retention() => Survives(static test =>
    {
        test.WaitForLane();
        Assert.True(test.Log.AdvanceLogStartOffset(test.Log.LogEndOffset));
        Assert.NotEqual(0, test.Log.DeleteOldSegments(TestLog.WallClockMs));
    });

    [MappingFact]
    public void Records_survive_a_compaction() =>
        Survives(static test => Assert.True(test.Store.CleanNext(new CleanerOptions(), TestLog.WallClockMs)));

    [MappingFact]
    public void Records_survive_the_close_and_removal_of_their_log() => Survives(static test =>
    {
        test.Store.Close(clean: true);
        Directory.Delete(test.LogPath, recursive: true);
    });

    private static void Survives(Action<TestLog> change)
    {
        MappingBudget budget = MappedFileTests.Budget();
        using TestLog test = TestLog.Create(
            TestLog.Config() with { SegmentBytes = 100_000, IsCompacted = true, FileDeleteDelayMs = 0 },
            path => new LocalFileStore(path) { Mappings = budget });
        for (int at = 0; at < 30; at++) test.Append(Keyed.Batch("key", $"{at}{new string('x', 10_000)}"));
        test.Log.UpdateHighWatermark(test.Log.LogEndOffset);
        byte[] expected = TestLog.ReadBytes(test.Log, 0, 100_000);

        LogSlice slice = test.Log.Read(0, 100_000, long.MaxValue, atLeastOneBatch: true, onlyCached: true);
        ReadOnlySpan<byte> held = slice.Memory.Span;
        Assert.Equal(1, budget.Count);
        change(test);
        test.Log.Tick(TestLog.WallClockMs + 1, idleMs: 0);
        budget.EvictIdle();
        budget.EvictIdle();

        Assert.True(held.SequenceEqual(expected));
        slice.Lease.Dispose();
        Assert.Equal(0, budget.Count);
    }
}
