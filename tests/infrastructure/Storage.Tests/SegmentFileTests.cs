using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>What is cut, moved or closed while others read a segment.</summary>
public class SegmentFileTests
{
    [LinuxFact("only Linux lets a descriptor keep the access time")]
    public void A_read_does_not_write_the_access_time()
    {
        using var home = new TestDirectory();
        using var file = new SegmentFile(Path.Combine(home.Path, "a.log"), new OpenSegments(16));
        file.Write(0, [1, 2], [3]);
        File.SetLastAccessTimeUtc(file.Path, DateTime.UnixEpoch);

        Assert.Equal([1, 2, 3], Read(file, 0, 3));
        Assert.Equal(DateTime.UnixEpoch, File.GetLastAccessTimeUtc(file.Path));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public void What_is_written_is_read_in_its_order_and_the_file_ends_with_it()
    {
        using var home = new TestDirectory();
        using var file = new SegmentFile(Path.Combine(home.Path, "a.log"), new OpenSegments(16));
        int[] lengths = [0, 100, 8 * 1024, 61, 300_000, 5_000];
        var expected = new List<byte>();
        for (int index = 0; index < 24; index++)
        {
            byte[] head = [.. Enumerable.Repeat((byte)index, 61)];
            byte[] rest = [.. Enumerable.Repeat((byte)(index + 100), lengths[index % lengths.Length])];
            file.Write(expected.Count, head, rest);
            expected.AddRange(head);
            expected.AddRange(rest);
            Assert.Equal(expected.Count, new FileInfo(file.Path).Length);
        }

        Assert.Equal(expected, Read(file, 0, expected.Count));
        Assert.Equal(expected, File.ReadAllBytes(file.Path));
        file.Truncate(1_000);
        file.Write(1_000, [1, 2], [3]);
        Assert.Equal([.. expected[..1_000], 1, 2, 3], Read(file, 0, 5_000));
        Assert.Equal(1_003, file.FileLength);
    }

    [Fact]
    public void A_reader_of_a_file_that_is_closed_for_good_gets_nothing()
    {
        using var home = new TestDirectory();
        var file = new SegmentFile(Path.Combine(home.Path, "a.log"), new OpenSegments(16));
        file.Write(0, [], [1, 2, 3]);
        file.Dispose();
        Assert.Empty(Read(file, 0, 3));
        Assert.Throws<ObjectDisposedException>(() => file.Write(3, [], [4]));
    }

    [Fact]
    public void A_segment_that_is_renamed_while_its_file_is_closed_is_read_under_its_new_name()
    {
        using var home = new TestDirectory();
        var disk = new FaultyFileStore(home.Path);
        using var segment = new Segment(disk, home.Path, baseOffset: 0, TestLog.Config(), TestLog.WallClockMs, jitterMs: 0);
        segment.StartEmpty();
        byte[] batch = Batches.Of("value");
        segment.Append(batch);
        segment.CloseIfIdle(TestLog.WallClockMs, idleMs: 0, isActive: false);
        byte[] read = new byte[batch.Length];
        var reader = new Thread(() => Assert.Equal(batch.Length, segment.ReadInto(0, read)));
        disk.AfterRename = path =>
        {
            if (path.EndsWith(SegmentName.LogSuffix, StringComparison.Ordinal))
            {
                // Long enough for a reader that nothing holds up, which would open the old name.
                reader.Start();
                reader.Join(200);
            }
        };
        segment.MarkDeleted();
        reader.Join();
        Assert.Equal(batch, read);
        Assert.All(Directory.GetFiles(home.Path), path => Assert.EndsWith(SegmentName.DeletedSuffix, path));
    }

    private static byte[] Read(SegmentFile file, int position, int length)
    {
        byte[] bytes = new byte[length];
        return bytes[..file.ReadInto(position, bytes)];
    }
}
