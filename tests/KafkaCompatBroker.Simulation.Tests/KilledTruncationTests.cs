using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Simulation.Tests;

public sealed class KilledTruncationTests
{
    private static readonly string LogPath = Path.Combine("/disk-0", "topic-0");

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void Segments_that_a_start_has_found_removed_do_not_return_with_a_power_loss(long highWatermark)
    {
        for (int attempt = 0; attempt < 240; attempt++)
        {
            LogBroker broker = WithThreeSegments(seed: (ulong)attempt);
            broker.Log.UpdateHighWatermark(highWatermark);
            broker.KillSoon(1 + (attempt % 60));
            Assert.True(Record.Exception(() => broker.Log.TruncateTo(1, broker.Time.NowMs)) is null or KilledException);
            broker.Restart(losesPower: false);
            string[] found = FilesOf(broker, ".log");

            broker.Restart(losesPower: true);

            Assert.Equal(found, FilesOf(broker, ".log"));
        }
    }

    private static LogBroker WithThreeSegments(ulong seed)
    {
        LogBroker broker = new(new(seed), directories: 1, LogConfig.Default with { SegmentBytes = 100 }, tell: null, home: null);
        for (int count = 0; count < 3; count++)
        {
            RecordBatchBuilder batch = new(new());
            batch.Append(broker.Time.NowMs, new byte[1], new byte[1]);
            broker.Log.Append(batch.Build(), new(0, AppendOrigin.Client, broker.Time.NowMs));
        }

        broker.Log.Flush();

        // A start also syncs the directory when it deletes a snapshot, but not every segment has one.
        SimulatedDisk disk = broker.Disks[0];
        foreach (string name in FilesOf(broker, ".snapshot")) disk.Delete(Path.Combine(LogPath, name));
        disk.SyncDirectory(LogPath);
        Assert.Equal(3, FilesOf(broker, ".log").Length);
        return broker;
    }

    private static string[] FilesOf(LogBroker broker, string suffix) =>
        [.. broker.Disks[0].FileNames(LogPath).Where(name => name.EndsWith(suffix, StringComparison.Ordinal)).Order()];
}
