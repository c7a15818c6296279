using System.Text.Json;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Scrubbing;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Damage in the files beside the segments changes nothing that a client or another replica can see.</summary>
public sealed class FlippedBitTests : IDisposable
{
    private const int Seed = 40_961;
    private const int FlipsPerKind = 12;
    private const long FirstMs = 1_000_000;
    private const int Rounds = 12;

    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 1_200, IndexIntervalBytes = 100 };
    private static readonly LogConfig Compacted = Config with { SegmentBytes = 200, IsCompacted = true, IsDeleted = false };
    private static readonly TopicPartition Table = new("table", 0);
    private static readonly Uuid TableId = Uuid.Parse("JEXY6aqzQY-32P5TStzaFg");

    private readonly TestDirectory _home = new();

    public static TheoryData<string> Kinds =>
    [
        "*.txnindex", "*.index", "*.timeindex", "*.snapshot", "0*.crc.deleted", EpochCheckpoint.FileName, PartitionMetadata.FileName,
        OffsetCheckpoint.LogStartFile, OffsetCheckpoint.HighWatermarkFile, OffsetCheckpoint.RecoveryPointFile, OffsetCheckpoint.CleanerFile,
        MetaProperties.FileName, CleanShutdownMarker.FileName, ".kafka_scrub",
    ];

    private string EpochFile => Path.Combine(_home.Path, "topic-0", EpochCheckpoint.FileName);

    public void Dispose() => _home.Dispose();

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_flipped_bit_in_any_kind_of_file_changes_nothing(string pattern)
    {
        Write();
        string[] expected = [ObserveCopy(_ => { }), ObserveCopy(RemoveMarker)];
        var random = new Random(Seed);
        for (int flip = 0; flip < FlipsPerKind; flip++)
        {
            bool isClean = flip % 3 > 0 || pattern == CleanShutdownMarker.FileName;
            string where = "";
            string found = ObserveCopy(path =>
            {
                if (!isClean) RemoveMarker(path);
                where = FlipAny(path, pattern, random);
            });
            Assert.True(found == expected[isClean ? 0 : 1], $"Seed {Seed}, {where}, clean shutdown: {isClean}");
        }
    }

    [Fact]
    public void Every_bit_of_a_file_with_a_checksum_line_is_corrected()
    {
        byte[] file = Checksums.WithLine("0\n2\nstart 0 100\n");
        for (int bit = 0; bit < file.Length * 8; bit++)
        {
            byte[] flipped = Flipped(file, bit);
            Assert.Equal(Integrity.Corrected, Checksums.CheckLine(flipped));
            Assert.Equal(file, flipped);
        }
    }

    [Fact]
    public void A_lower_last_timestamp_in_a_time_index_hides_no_record()
    {
        Write();
        Assert.Equal(ObserveCopy(_ => { }), ObserveCopy(path =>
        {
            string index = DamagedLogs.FilesOf(path, "*.timeindex")[1];
            byte[] bytes = File.ReadAllBytes(index);
            bytes[^7] &= (byte)(bytes[^7] - 1);
            File.WriteAllBytes(index, bytes);
        }));
    }

    [Fact]
    public void A_wrong_position_in_the_offset_index_of_a_segment_that_grows_again_fails_no_read()
    {
        Write();
        Assert.Equal(ObserveCopy(_ => { }), ObserveCopy(path =>
        {
            string index = DamagedLogs.FilesOf(path, "*.index")[^1];
            File.WriteAllBytes(index, Flipped(File.ReadAllBytes(index), bit: 7 * 8));
        }));
    }

    [Fact]
    public void A_log_that_was_never_flushed_stays_when_a_bit_makes_its_topic_id_unreadable()
    {
        using (TestLog test = TestLog.Open(_home.Path)) test.Append(Batches.Of("a"));
        string file = Path.Combine(_home.Path, "topic-0", PartitionMetadata.FileName);
        File.WriteAllBytes(file, Flipped(File.ReadAllBytes(file), bit: 0));

        using LogStore store = Open(_home.Path);

        Assert.Equal((TestLog.TopicId, 1), (store.Find(TestLog.Partition)?.TopicId, store.Find(TestLog.Partition)?.LogEndOffset));
        Assert.Equal(TestLog.TopicId, PartitionMetadata.Read(store.Directories[0].Store, Path.GetDirectoryName(file)!));
    }

    [Fact]
    public void Worse_damage_deletes_no_record_and_the_epochs_come_from_the_batches()
    {
        Write();
        string epochs = File.ReadAllText(EpochFile);
        Edit(EpochFile, "\n2 ", "\n3 1");
        Edit(Path.Combine(_home.Path, OffsetCheckpoint.LogStartFile), "topic 0 3\n", "topic 0 33\n");

        using LogStore store = Open(_home.Path);

        Assert.Equal(0, store.Find(TestLog.Partition)!.LogStartOffset);
        store.Close(clean: true);
        Assert.Equal(epochs.Replace("\n0 3\n", "\n0 0\n", StringComparison.Ordinal), File.ReadAllText(EpochFile));
    }

    [Fact]
    public void Files_that_Kafka_rewrote_count_even_if_they_differ_in_one_bit_and_are_protected_again()
    {
        Write();
        foreach (string file in Directory.GetFiles(_home.Path, "*.deleted", SearchOption.AllDirectories)) File.Delete(file);
        File.WriteAllText(Path.Combine(_home.Path, OffsetCheckpoint.LogStartFile), "0\n1\ntopic 0 7\n");
        using (LogStore store = Open(_home.Path))
        {
            Assert.Equal(7, store.Find(TestLog.Partition)!.LogStartOffset);
            store.Close(clean: true);
        }

        string expected = ObserveCopy(_ => { });
        var random = new Random(Seed);
        foreach (string pattern in new[] { "*.txnindex", EpochCheckpoint.FileName, OffsetCheckpoint.LogStartFile })
        {
            for (int flip = 0; flip < 4; flip++) Assert.Equal(expected, ObserveCopy(path => FlipAny(path, pattern, random)));
        }
    }

    [Fact]
    public void A_crash_while_the_epochs_are_replaced_leaves_the_old_or_the_new_ones()
    {
        var disk = new FaultyFileStore(_home.Path);
        using TestLog test = TestLog.Open(_home.Path, makeFileStore: _ => disk);
        test.Append(Batches.Of("a"), leaderEpoch: 2);
        test.Log.Flush();
        test.Append(Batches.Of("b"), leaderEpoch: 3);
        List<int> counts = [];
        disk.BeforeChange = () =>
        {
            using TestDirectory image = TestDirectory.CrashImageOf(_home.Path, inMemory: true);
            string directory = Path.Combine(image.Path, "topic-0");
            var environment = new LogEnvironment(new LocalFileStore(image.Path), test.Log.Environment.Lane);
            var epochs = new EpochLog(environment.Store, environment.Logger, directory);
            epochs.Load(environment.Store.FileNames(directory));
            Assert.False(epochs.IsBehind);
            counts.Add(epochs.History.Entries.Count);
        };

        test.Log.Flush();

        disk.BeforeChange = null;
        Assert.Equal([1, 2], counts.Distinct());
        Assert.Single(Directory.GetFiles(test.LogPath, $"{EpochCheckpoint.FileName}.*.deleted"));
    }

    [Fact]
    public void An_edited_node_id_is_not_taken_for_a_flipped_bit()
    {
        Write();
        Edit(Path.Combine(_home.Path, MetaProperties.FileName), "node.id=1", "node.id=3");
        Assert.Equal(3, MetaProperties.Read(new LocalFileStore(_home.Path))!.NodeId);
    }

    private static void Edit(string file, string before, string after)
    {
        Assert.Contains(before, File.ReadAllText(file));
        File.WriteAllText(file, File.ReadAllText(file).Replace(before, after, StringComparison.Ordinal));
    }

    private static void RemoveMarker(string path) => File.Delete(Path.Combine(path, CleanShutdownMarker.FileName));

    private static string FlipAny(string path, string pattern, Random random)
    {
        string[] files = [.. Directory.GetFiles(path, pattern, SearchOption.AllDirectories)
            .Where(file => new FileInfo(file).Length > 0).Order(StringComparer.Ordinal)];
        string file = files[random.Next(files.Length)];
        byte[] bytes = File.ReadAllBytes(file);

        // The low bits more often, because they leave a number plausible.
        int bit = (random.Next(bytes.Length) * 8) + random.Next(random.Next(2) == 0 ? 2 : 8);
        File.WriteAllBytes(file, Flipped(bytes, bit));
        return $"bit {bit} of {Path.GetRelativePath(path, file)}";
    }

    private static byte[] Flipped(byte[] bytes, int bit)
    {
        byte[] flipped = [.. bytes];
        flipped[bit / 8] ^= (byte)(1 << (bit % 8));
        return flipped;
    }

    private static LogStore Open(string path)
    {
        LogStore store = LogStore.Open(
            new LogStoreOptions { Directories = [path] }, new TestLog.FixedTime(), NullLogger.Instance, TestFileStores.Open);
        store.Load(name => name == Table ? Compacted : Config);
        store.SetAside((name, id) => id != Uuid.Zero && id != (name == Table ? TableId : TestLog.TopicId), static _ => false);
        return store;
    }

    private string ObserveCopy(Action<string> damage)
    {
        using TestDirectory copy = TestDirectory.CrashImageOf(_home.Path, inMemory: true);
        damage(copy.Path);
        using LogStore store = Open(copy.Path);
        LogDirectory directory = store.Directories[0];
        return $"{directory.Meta?.ClusterId} {directory.Id} {ScrubCheckpoint.Read(directory.Store)} "
            + string.Concat(store.Logs.OrderBy(log => log.TopicPartition.Topic, StringComparer.Ordinal).Select(Observe));
    }

    private static string Observe(PartitionLog log)
    {
        long[] offsets = [log.LogStartOffset, log.LogEndOffset, log.HighWatermark, log.RecoveryPoint, log.CleanedUpTo];
        var found = Enumerable.Range(0, Rounds * 4).Select(at => log.FindByTimestamp(FirstMs + (at * 100))).ToArray();

        // After an append the entries of the last segment's index are no longer confirmed by their batches.
        log.Append(Keyed.Batch("key", "later"), new AppendContext(Rounds, AppendOrigin.Client, TestLog.WallClockMs));
        var reads = Enumerable.Range((int)log.LogStartOffset, (int)(log.LogEndOffset - log.LogStartOffset))
            .Select(offset => TestLog.ReadBytes(log, offset, bytesMax: 1));
        return JsonSerializer.Serialize(
            new object[] { $"{log.TopicId}", offsets, found, reads, log.Epochs, log.AbortedTransactions(0, long.MaxValue) })
            + string.Join(',', log.Producers.Active().OrderBy(producer => producer.ProducerId));
    }

    private void Write()
    {
        using TestLog test = TestLog.Open(_home.Path, Config);
        var meta = new MetaProperties("qO9vsQKmeikZtSxBHtoZqQ", 1, Uuid.Parse("JRswrvvkE2FRomyWUWpHow"));
        test.Store.Directories[0].WriteMeta(meta, DateTimeOffset.UnixEpoch);
        new ScrubCheckpoint(TestLog.WallClockMs, 0, "topic-0", 16).Write(test.Store.Directories[0].Store);
        PartitionLog table = test.Store.GetOrCreate(Table, TableId, Compacted);
        for (int round = 0; round < Rounds; round++)
        {
            int epoch = round / 3 * 2;
            Append(test.Log, Batches.Produced(7, 0, round, transactional: true), epoch);
            for (int at = 0; at < 4; at++) Append(test.Log, Batches.At(FirstMs + (((round * 4) + at) * 100), $"{round}-{at}"), epoch);
            Append(test.Log, Batches.Marker(commit: round % 4 == 0, 7, 0), epoch, AppendOrigin.Coordinator);
            if (round < 5) Append(table, Keyed.Batch("key", $"{round}"), epoch);
        }

        test.Log.UpdateHighWatermark(test.Log.LogEndOffset - 6);
        test.Log.AdvanceLogStartOffset(3);
        table.UpdateHighWatermark(table.LogEndOffset);
        Assert.True(test.Store.CleanNext(new CleanerOptions(), TestLog.WallClockMs));
        test.Store.Close(clean: true, brokerEpoch: 5);

        static void Append(PartitionLog log, byte[] batch, int epoch, AppendOrigin origin = AppendOrigin.Client) =>
            Assert.Equal(ErrorCode.None, log.Append(batch, new AppendContext(epoch, origin, TestLog.WallClockMs)).Error);
    }
}
