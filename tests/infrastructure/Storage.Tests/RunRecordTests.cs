using System.Diagnostics;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>What a start may say of a run that ended without a shutdown.</summary>
public class RunRecordTests
{
    private const long Epoch = 7;

    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 200 };

    private static string LastSegment(string directory) =>
        Directory.GetFiles(Path.Combine(directory, "a-0"), "*.log").Order(StringComparer.Ordinal).Last();

    [MountFact]
    public void A_killed_run_is_whole_when_everything_is_there()
    {
        using var home = new TestDirectory();
        Write(home.Path);
        Assert.Equal(Epoch, Reopen(home.Path));

        // The start that said so was killed, too, before it could begin anything.
        Assert.Equal(Epoch, Reopen(home.Path));
    }

    [MountFact]
    public void An_unflushed_segment_that_is_removed_after_a_kill_costs_no_later_record()
    {
        using var home = new TestDirectory();
        Write(home.Path);
        string directory = Path.Combine(home.Path, "a-0");
        string[] segments = [.. Directory.GetFiles(directory, "*.log").Order(StringComparer.Ordinal)];
        string[] ofFlushes = [.. Directory.GetFiles(directory, "*.snapshot"), .. Directory.GetFiles(directory, "*.deleted")];
        Array.ForEach([segments[1], .. ofFlushes, Path.Combine(home.Path, "recovery-point-offset-checkpoint")], File.Delete);
        File.WriteAllText(Path.ChangeExtension(segments[2], ".unflushed.deleted"), "");

        using LogStore store = Open(home.Path);
        store.Load(_ => Config);

        PartitionLog log = store.Find(new("a", 0))!;
        Assert.Equal((20, -1), (log.LogEndOffset, store.Directories[0].PreviousBrokerEpoch));
        Assert.EndsWith($"0{Assert.Single(log.Damage.Ranges).FirstOffset}.log", segments[1], StringComparison.Ordinal);
    }

    [MountFact]
    public void A_batch_that_was_being_written_is_no_loss()
    {
        using var home = new TestDirectory();
        Write(home.Path);
        string last = LastSegment(home.Path);
        byte[] torn = Batches.Assigned(Batches.Of("torn"), 20, leaderEpoch: 0)[..^3];
        using (FileStream file = new(last, FileMode.Append)) file.Write(torn);
        Assert.Equal(Epoch, Reopen(home.Path));
    }

    [Theory]
    [InlineData("the last segment is gone")]
    [InlineData("the files of a log are gone")]
    [InlineData("a log is gone")]
    [InlineData("a batch is damaged")]
    [InlineData("a copy in the place of the directory")]
    [InlineData("the record is torn")]
    public void Whatever_is_missing_counts_as_a_loss(string what)
    {
        using var home = new TestDirectory();
        Write(home.Path);
        string log = Path.Combine(home.Path, "a-0");
        switch (what)
        {
            case "the last segment is gone":
                File.Delete(LastSegment(home.Path));
                break;
            case "the files of a log are gone":
                foreach (string file in Directory.GetFiles(log).Where(static file => !file.EndsWith(".metadata", StringComparison.Ordinal)))
                {
                    File.Delete(file);
                }

                break;
            case "a log is gone":
                Directory.Delete(log, recursive: true);
                break;
            case "a batch is damaged":
                byte[] bytes = File.ReadAllBytes(LastSegment(home.Path));
                bytes[^1] ^= 1;
                File.WriteAllBytes(LastSegment(home.Path), bytes);
                break;
            case "a copy in the place of the directory":
                using (TestDirectory copy = TestDirectory.CrashImageOf(home.Path))
                {
                    Directory.Delete(home.Path, recursive: true);
                    TestDirectory.Copy(copy.Path, home.Path);
                }

                break;
            default:
                using (FileStream record = File.OpenWrite(Path.Combine(home.Path, ".kafka_running"))) record.SetLength(60);
                break;
        }

        Assert.Equal(-1, Reopen(home.Path));

        // What was cut then is not there to be missed now.
        Assert.Equal(-1, Reopen(home.Path));
    }

    [Fact]
    public void A_sync_that_failed_counts_as_a_loss_in_every_directory()
    {
        using var home = new TestDirectory();
        using var other = new TestDirectory();
        FaultyFileStore? disk = null;
        var options = new LogStoreOptions { Directories = [home.Path, other.Path] };
        using (LogStore store = LogStore.Open(options, TimeProvider.System, NullLogger.Instance, path =>
            path == home.Path ? disk = new FaultyFileStore(path) : TestFileStores.Open(path)))
        {
            store.Load(_ => Config);
            store.BeginRun(Epoch);
            PartitionLog log = store.GetOrCreate(TestLog.Partition, TestLog.TopicId, Config, store.Directories[0]);
            Append(log, "a");
            disk!.FailsFlush = true;
            Assert.ThrowsAny<IOException>(log.Flush);
            disk.FailsFlush = false;
        }

        Assert.Equal(-1, Reopen(home.Path));
        Assert.Equal(-1, Reopen(other.Path));
    }

    [PowerCutFact]
    [Trait("Group", "Slow")]
    public void A_power_cut_counts_as_a_loss()
    {
        using PowerCutDisk disk = new();
        Write(disk.Directory);
        disk.CutPower();
        disk.Restore();
        Assert.Equal(-1, Reopen(disk.Directory));
    }

    // Each start of a container mounts its volume anew, while the host keeps the file system mounted.
    [PowerCutFact]
    [Trait("Group", "Slow")]
    public void Another_mount_of_a_file_system_that_stayed_mounted_is_no_loss_but_mounting_it_again_is()
    {
        using PowerCutDisk disk = new();
        using var volume = new TestDirectory();
        Write(disk.Directory);

        Run("mount", "--bind", disk.Directory, volume.Path);
        long epoch = Reopen(volume.Path);
        Run("umount", "-l", volume.Path);
        Assert.Equal(Epoch, epoch);

        Run("sync", "-f", disk.Directory);
        disk.Restore();
        Assert.Equal(-1, Reopen(disk.Directory));
    }

    [MountFact]
    public void A_record_that_names_the_mount_counts_on_that_mount_only()
    {
        using var home = new TestDirectory();
        Write(home.Path);
        string record = Path.Combine(home.Path, ".kafka_running");
        string[] identities = FileIdentity.Of(record);

        File.WriteAllText(record, File.ReadAllText(record).Replace(identities[0], identities[^1], StringComparison.Ordinal));
        Assert.Equal(Epoch, Reopen(home.Path));

        string otherMount = identities[^1].Insert(identities[^1].IndexOf(' ', StringComparison.Ordinal) + 1, "1");
        File.WriteAllText(record, File.ReadAllText(record).Replace(identities[0], otherMount, StringComparison.Ordinal));
        Assert.Equal(-1, Reopen(home.Path));
    }

    [Theory]
    [InlineData("boot ext4-1 7 1.2", "boot ext4-1 7 1.2", false)]
    [InlineData("boot ext4-1 7 1.2", "boot ext4-2 7 1.2", true)]
    [InlineData("earlier ext4-1 7 1.2", "boot ext4-1 7 1.2", true)]
    [InlineData("boot 41 7 1.2", "boot 42 7 1.2", false)]
    [InlineData("boot ext4-1 7 1.2", "boot 42 7 1.2", false)]
    [InlineData("earlier", null, true)]
    [InlineData("boot", null, false)]
    [InlineData("", null, false)]
    public void Only_another_boot_or_instance_of_the_file_system_shows_that_the_page_cache_is_gone(
        string former, string? present, bool isGone) =>
        Assert.Equal(isGone, FileIdentity.HasLeftPageCache(former, present is null ? [] : [present], "boot"));

    private static void Run(string program, params string[] arguments)
    {
        using var process = Process.Start(program, arguments);
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
    }

    // Leaves what a kill leaves: nothing is closed in order.
    private static void Write(string path)
    {
        using LogStore store = Open(path);
        store.Load(_ => Config);
        store.BeginRun(Epoch);
        PartitionLog log = store.GetOrCreate(new TopicPartition("a", 0), TestLog.TopicId, Config);
        for (int at = 0; at < 20; at++) Append(log, $"value-{at}");
        Assert.True(log.SegmentCount > 2);
        store.GetOrCreate(new TopicPartition("empty", 0), TestLog.TopicId, Config);
        Append(store.GetOrCreate(new TopicPartition("deleted", 0), TestLog.TopicId, Config), "x");
        store.Delete(new TopicPartition("deleted", 0));
        PartitionLog cut = store.GetOrCreate(new TopicPartition("cut", 0), TestLog.TopicId, Config);
        for (int at = 0; at < 20; at++) Append(cut, $"value-{at}");
        cut.TruncateTo(3, TestLog.WallClockMs);
        PartitionLog old = store.GetOrCreate(new TopicPartition("old", 0), TestLog.TopicId, Config);
        for (int at = 0; at < 20; at++) Append(old, $"value-{at}");
        old.UpdateHighWatermark(20);
        old.AdvanceLogStartOffset(20);
        old.DeleteOldSegments(TestLog.WallClockMs);
        Assert.Equal(1, old.SegmentCount);
    }

    private static long Reopen(string path)
    {
        using LogStore store = Open(path);
        store.Load(_ => Config);
        return store.Directories[0].PreviousBrokerEpoch;
    }

    private static LogStore Open(string path) =>
        TestLog.OpenStore(new LogStoreOptions { Directories = [path] });

    private static void Append(PartitionLog log, string value) => Assert.Equal(
        Protocol.Messages.ErrorCode.None,
        log.Append(Batches.Of(value), new AppendContext(0, ProducerState.AppendOrigin.Client, TestLog.WallClockMs)).Error);
}

/// <summary>Needs a kernel that tells one mount from a later one (6.8).</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class MountFactAttribute : FactAttribute
{
    public MountFactAttribute() =>
        Skip = FileIdentity.Of(Path.GetTempPath()) is [] ? "the kernel does not tell mounts apart" : null;
}

/// <summary>Needs loop devices and the right to mount.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class PowerCutFactAttribute : FactAttribute
{
    public PowerCutFactAttribute() => Skip = PowerCutDisk.Impossible;
}
