using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>A log that a start could not load for lack of room is later loaded as that start would have loaded it.</summary>
public class PostponedLoadTests
{
    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 300 };

    public static TheoryData<bool, string> Histories => new()
    {
        { true, "no restart" }, { true, "a kill" }, { true, "a shutdown" },
        { false, "no restart" }, { false, "a kill" }, { false, "a shutdown" },
    };

    [Theory]
    [MemberData(nameof(Histories))]
    public void It_keeps_its_start_and_the_segments_behind_a_damaged_one(bool wasClean, string interruption)
    {
        using TestDirectory home = DamagedDirectory(wasClean), other = new();
        using TestDirectory twin = TestDirectory.CrashImageOf(home.Path);
        using TestLog withRoom = TestLog.Open(twin.Path, Config);
        Assert.Equal((5, 8, 20), (withRoom.Log.LogStartOffset, withRoom.Log.CleanedUpTo, withRoom.Log.LogEndOffset));

        using LogStore store = StartWithoutRoom(other.Path, home.Path);
        if (interruption != "no restart") store.Close(clean: interruption == "a shutdown");
        Assert.False(File.Exists(Path.Combine(home.Path, CleanShutdownMarker.FileName)));
        using TestLog? restarted = interruption == "no restart" ? null : TestLog.Open(home.Path, Config);
        PartitionLog log = restarted?.Log ?? store.GetOrCreate(TestLog.Partition, TestLog.TopicId, Config);

        Assert.Equal((5, 20, 20), (log.LogStartOffset, log.LogEndOffset, log.HighWatermark));
        Assert.Equal((withRoom.Log.CleanedUpTo, withRoom.Log.Tier.IsAsLoaded), (log.CleanedUpTo, log.Tier.IsAsLoaded));
        Assert.Equal(TestLog.ReadAll(withRoom.Log, 16), TestLog.ReadAll(log, 16));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Once_it_is_loaded_or_replaced_the_checkpoints_follow_the_new_log(bool isSameTopic)
    {
        using TestDirectory home = DamagedDirectory(wasClean: true);
        using LogStore store = StartWithoutRoom(home.Path);
        Assert.Null(store.Incomplete.LoadedEnd(TestLog.Partition, endAtStart: 0));
        PartitionLog log = store.GetOrCreate(TestLog.Partition, isSameTopic ? TestLog.TopicId : new(1, 2), Config);
        log.Append(Batches.Of("new"), new(0, ProducerState.AppendOrigin.Client, TestLog.WallClockMs));
        Assert.Equal(isSameTopic ? 20 : null, store.Incomplete.LoadedEnd(TestLog.Partition, endAtStart: 0));
        store.Close(clean: true);

        using LogStore later = TestLog.OpenStore(new() { Directories = [home.Path] });
        later.Load(static _ => Config);
        Assert.True(later.Directories[0].WasCleanShutdown);
        Assert.Equal(isSameTopic ? 21 : 1, Assert.Single(later.Directories[0].RecoveryPoints.AtStart).Value);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void Records_whose_topic_id_a_power_loss_has_erased_are_set_aside(int records)
    {
        using TestDirectory home = new();
        using (TestLog test = TestLog.Open(home.Path, Config))
        {
            test.Append(Batches.Of("value"));
            test.Log.TruncateTo(0, TestLog.WallClockMs);
            for (int count = 0; count < records; count++) test.Append(Batches.Of("value"));
        }

        File.WriteAllBytes(Path.Combine(home.Path, $"{TestLog.Partition}", PartitionMetadata.FileName), []);
        using LogStore store = StartWithoutRoom(home.Path);

        Assert.Equal(0, store.GetOrCreate(TestLog.Partition, new(1, 2), Config).LogEndOffset);
        TestLog.WaitForLane(store);
        Assert.Equal(Math.Min(records, 1), Directory.GetDirectories(home.Path, "*-stray").Length);
        Assert.Equal(0, store.Incomplete.LoadedEnd(TestLog.Partition, endAtStart: 0));
    }

    // A full disk or a power loss in the middle of that write would leave the records without their topic.
    [Fact]
    public void Its_topic_id_is_not_written_again()
    {
        using TestDirectory home = DamagedDirectory(wasClean: false);
        string file = Path.Combine(home.Path, $"{TestLog.Partition}", PartitionMetadata.FileName);
        File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch.AddYears(50));
        using LogStore store = StartWithoutRoom(home.Path);

        store.GetOrCreate(TestLog.Partition, TestLog.TopicId, Config);

        Assert.Equal(DateTime.UnixEpoch.AddYears(50), File.GetLastWriteTimeUtc(file));
    }

    // Five segments of four records. The second has no index, and the third has lost its end.
    private static TestDirectory DamagedDirectory(bool wasClean)
    {
        TestDirectory home = new();
        using (TestLog test = TestLog.Open(home.Path, Config))
        {
            for (int count = 0; count < 20; count++) test.Append(Batches.Of("value"));
            test.Log.UpdateHighWatermark(20);
            test.Log.AdvanceLogStartOffset(5);
            test.Store.Close(clean: true);
        }

        File.WriteAllText(Path.Combine(home.Path, "cleaner-offset-checkpoint"), "0\n1\ntopic 0 8\n");
        if (!wasClean) File.Delete(Path.Combine(home.Path, CleanShutdownMarker.FileName));
        string PathOf(long offset, string suffix) => Path.Combine(home.Path, $"{TestLog.Partition}", SegmentName.Of(offset, suffix));
        File.Delete(PathOf(4, SegmentName.OffsetIndexSuffix));
        File.WriteAllBytes(PathOf(8, SegmentName.LogSuffix), File.ReadAllBytes(PathOf(8, SegmentName.LogSuffix))[..^10]);
        return home;
    }

    // Room returns before the periodic checkpoints are written.
    private static LogStore StartWithoutRoom(params string[] directories)
    {
        bool isFull = false;
        LogStore store = LogStore.Open(
            new() { Directories = directories }, new TestLog.FixedTime(), NullLogger.Instance,
            path => new FaultyFileStore(path) { LacksSpace = () => isFull, BeforeOpen = FailWhileFull });
        isFull = true;
        store.Load(static _ => Config);
        Assert.Null(store.Find(TestLog.Partition));
        isFull = false;
        store.BeginRun(brokerEpoch: 2);
        TestLog.Tick(store, TestLog.WallClockMs + 600_000);
        TestLog.WaitForLane(store);
        return store;

        // Most steps of a load do without room, so this stands for the few that cannot.
        void FailWhileFull(string path)
        {
            if (isFull) throw new DiskFullException(path);
        }
    }
}
