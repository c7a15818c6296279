using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Readers of committed records depend on the aborted transactions that a log names, whatever became of its index files.</summary>
public class TransactionIndexTests
{
    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 700, IndexIntervalBytes = 100 };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Damaged_or_missing_index_files_are_rebuilt_with_every_aborted_transaction(bool clean)
    {
        using var home = new TestDirectory();
        AbortedTransaction[] expected = Write(home.Path, clean);
        string[] segments = [.. Files(home.Path, ".log")];
        Assert.True(expected.Length > 4 && segments.Length > 4);
        foreach (string segment in new[] { segments[1], segments[2], segments[^1] })
        {
            string index = Path.ChangeExtension(segment, SegmentName.TransactionIndexSuffix);
            byte[] original = File.Exists(index) ? File.ReadAllBytes(index) : [];
            List<byte[]?> edits = original.Length == 0
                ? [null] : [null, original[..^1], [.. original, .. original], new byte[original.Length], [9, .. original[1..]]];
            foreach (byte[]? edit in edits)
            {
                using TestDirectory damaged = TestDirectory.CrashImageOf(home.Path);
                string path = Path.Combine(damaged.Path, "topic-0", Path.GetFileName(index));
                if (edit is not null)
                {
                    File.WriteAllBytes(path, edit);
                }
                else
                {
                    // Operators do this to make Kafka rebuild them.
                    File.Delete(path);
                    File.Delete(Path.ChangeExtension(path, SegmentName.OffsetIndexSuffix));
                    File.Delete(Path.ChangeExtension(path, SegmentName.TimeIndexSuffix));
                }

                using TestLog test = TestLog.Open(damaged.Path, Config);
                Assert.Equal(expected, test.Log.AbortedTransactions(0, long.MaxValue));
                test.Store.Close(clean: true);
                if (original.Length > 0)
                {
                    Assert.Equal(original, File.ReadAllBytes(path));
                }
            }
        }
    }

    [Fact]
    public void A_transaction_index_that_is_missing_alone_is_rebuilt()
    {
        using var home = new TestDirectory();
        AbortedTransaction[] expected = Write(home.Path, clean: true);
        foreach (string index in Files(home.Path, SegmentName.TransactionIndexSuffix)) File.Delete(index);
        using TestLog test = TestLog.Open(home.Path, Config);
        Assert.Equal(expected, test.Log.AbortedTransactions(0, long.MaxValue));
    }

    [Fact]
    public void A_log_knows_at_every_offset_whether_an_abort_follows()
    {
        using var home = new TestDirectory();
        long lastMarker = Write(home.Path, clean: true)[^1].LastOffset;
        using TestLog test = TestLog.Open(home.Path, Config);
        for (int count = 0; count < 3; count++) test.Append(Batches.Sized(500), test.Log.LatestEpoch);

        for (long offset = 0; offset <= test.Log.LogEndOffset; offset++)
        {
            Assert.Equal(offset <= lastMarker, test.Log.HasAbortedTransactionsFrom(offset));
        }
    }

    [Fact]
    public void Many_aborts_in_one_segment_cost_no_more_each_than_a_few()
    {
        var index = new TransactionIndex();
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int at = 0; at < 20_000; at++)
        {
            index.Append(new AbortedTransaction(at, at * 2L, (at * 2L) + 1, at * 2L));
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20_000 * 200);
        index.Truncate(20_001);
        index.Append(new AbortedTransaction(1, 20_001, 20_002, 20_001));
        var found = new List<AbortedTransaction>();
        index.Collect(19_990, 30_000, found);
        Assert.Equal([9_995, 9_996, 9_997, 9_998, 9_999, 1], found.Select(transaction => transaction.ProducerId));
    }

    // Transactions that begin in one segment and end in another, two at a time; every second one is aborted.
    private static AbortedTransaction[] Write(string path, bool clean)
    {
        using TestLog test = TestLog.Open(path, Config);
        for (int at = 0; at < 12; at++)
        {
            Append(Batches.Produced(10 + (at % 2), 0, at / 2, transactional: true));
            for (int filler = 0; filler < 3; filler++)
            {
                Append(Batches.Of($"{at}-{filler}"));
            }

            if (at > 0)
            {
                Append(Batches.Marker(commit: at % 4 == 0, 10 + ((at - 1) % 2), 0), AppendOrigin.Coordinator);
            }
        }

        test.Log.Flush();
        test.Log.UpdateHighWatermark(test.Log.LogEndOffset);
        AbortedTransaction[] aborted = [.. test.Log.AbortedTransactions(0, long.MaxValue)];
        TestLog.Tick(test.Store, TestLog.WallClockMs + 120_000);
        test.Store.Close(clean);
        return aborted;

        void Append(byte[] batch, AppendOrigin origin = AppendOrigin.Client) =>
            Assert.Equal(ErrorCode.None, test.Append(batch, origin: origin).Error);
    }

    private static IEnumerable<string> Files(string path, string suffix) =>
        Directory.GetFiles(Path.Combine(path, "topic-0"), "*" + suffix).Order();
}
