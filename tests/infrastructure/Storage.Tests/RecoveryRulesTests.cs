using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Recovery;
using static KafkaCompatBroker.Storage.Recovery.RecoveryStep;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>
/// Makes each finding of the table in real files, and checks what a start does with it after each ending of the last run. The log has
/// the segments 0, 3 and 6, with three batches of one record each.
/// </summary>
public sealed class RecoveryRulesTests
{
    private static readonly int BatchBytes = Batches.Sized(100).Length;
    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 3 * BatchBytes };

    // The outcomes are for a synced, a cached and an unsynced log.
    private static readonly Dictionary<Finding, (Action<string> Make, string[] Outcomes)> Rows = new()
    {
        [Finding.ClosedSegment] = (_ => { }, ["9, read from 6", "9", "9"]),
        [Finding.BadIndexes] = (log => File.Delete(PathOf(log, 3, ".index")), ["9, read from 6, reindexed", "9", "9"]),
        [Finding.StaleProducerState] = (log => File.WriteAllText(PathOf(log, 3, ".replay"), ""), ["9, read from 3", "9", "9"]),
        [Finding.OpenSegment] = (log => Resize(log, 6, -BatchBytes), ["8, read from 6, loss", "8", "8"]),
        [Finding.Zeros] = (log => Resize(log, 6, 500), ["9, read from 6", "9", "9"]),
        [Finding.TornBatch] = (log => Resize(log, 6, -10), ["8, read from 6, loss", "8", "8"]),
        [Finding.DamagedHeader] = (log => Flip(log, BatchBytes + 16), ["9, read from 6, damage 7-8", "9, damage 7-8", "7, cut, loss"]),
        [Finding.DamagedBatches] = (log => Flip(log, BatchBytes + 90), ["9, read from 6, damage 7-8", "7, cut, loss", "7, cut, loss"]),
        [Finding.DamagedEnd] = (log => Flip(log, (2 * BatchBytes) + 90), ["8, read from 6, cut, loss", "8, cut, loss", "8, cut, loss"]),
        [Finding.NextSegmentFollows] = (log => Resize(log, 3, -BatchBytes), ["9, read from 6", "9", "9"]),
        [Finding.MissingRecords] = (RemoveUnflushedSegment, ["9, read from 6, damage 3-6", "9, damage 3-6, loss", "3, cut, loss"]),

        // A synced full segment is not read, so only a later read or the scrub finds this.
        [Finding.BrokenSequence] = (log => Resize(log, 3, -10), ["9, read from 6", "5, cut, loss", "5, cut, loss"]),
    };

    public static IEnumerable<object[]> Cells =>
        from finding in Enum.GetNames<Finding>() from durability in Enum.GetNames<Durability>() select new object[] { finding, durability };

    [Theory]
    [MemberData(nameof(Cells))]
    public void A_start_does_what_the_table_says(string finding, string durability)
    {
        (Action<string> make, string[] outcomes) = Rows[Enum.Parse<Finding>(finding)];
        using TestLog test = TestLog.Create(Config);
        for (int count = 0; count < 9; count++) test.Append(Batches.Sized(100));
        test.Store.Close(clean: true);
        make(test.LogPath);
        int column = (int)Enum.Parse<Durability>(durability);
        LogCheckpoint[] checkpoints = [new(RunEnding.Unknown, RecoveryPoint: 9), new(RunEnding.Killed), new(RunEnding.Unknown)];
        LogDirectory directory = test.Store.Directories[0];

        LoadedLog loaded = directory.LoaderOf(test.LogPath, TestLog.Partition, Config, TestLog.WallClockMs).Load(checkpoints[column]);

        using PartitionLog log = new(directory.Environment, TestLog.Partition, TestLog.TopicId, test.LogPath, Config, loaded);
        Assert.Equal(outcomes[column], Describe(log));
    }

    [Fact]
    public void Only_what_never_was_a_whole_batch_is_removed_without_a_copy() => Assert.Equal(
        [Finding.Zeros, Finding.TornBatch],
        Enum.GetValues<Finding>().Where(finding => Enum.GetValues<Durability>().Any(each => RecoveryRules.Decide(finding, each) == Trim)));

    private static string Describe(PartitionLog log)
    {
        long readFrom = log.Verdict.RecoveredFrom;
        string?[] facts =
        [
            $"{log.LogEndOffset}",
            readFrom > 0 ? $"read from {readFrom}" : null,
            log.Segments.All.ToArray().Any(segment => segment.BaseOffset < readFrom && !segment.IndexesWritten) ? "reindexed" : null,
            .. log.Damage.Ranges.Select(static range => $"damage {range.FirstOffset}-{range.NextOffset}"),
            Directory.GetFiles(log.DirectoryPath, "*.cut").Length > 0 ? "cut" : null,
            log.Verdict.HasLoss ? "loss" : null,
            log.Segments.Active.File.FileLength % BatchBytes != 0 ? "not trimmed" : null,
        ];
        return string.Join(", ", facts.OfType<string>());
    }

    private static string PathOf(string log, long offset, string suffix = ".log") => Path.Combine(log, SegmentName.Of(offset, suffix));

    private static void Resize(string log, long baseOffset, int bytes)
    {
        using FileStream file = File.OpenWrite(PathOf(log, baseOffset));
        file.SetLength(file.Length + bytes);
    }

    private static void Flip(string log, int position)
    {
        byte[] bytes = File.ReadAllBytes(PathOf(log, 6));
        bytes[position] ^= 4;
        File.WriteAllBytes(PathOf(log, 6), bytes);
    }

    private static void RemoveUnflushedSegment(string log)
    {
        File.Delete(PathOf(log, 3));
        File.WriteAllText(PathOf(log, 6, UnflushedEnds.Suffix), "");
    }
}
