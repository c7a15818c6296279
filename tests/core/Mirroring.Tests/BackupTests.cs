using System.Text;
using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Mirroring.Tests.SourceLogs;

namespace KafkaCompatBroker.Mirroring.Tests;

public sealed class BackupTests
{
    private static readonly PointTopic Orders = new("orders", new(1, 2), []);

    private readonly Dictionary<string, byte[]> _objects = [];

    [Theory]
    [InlineData(9, false)]
    [InlineData(10, true)]
    [InlineData(19, true)]
    [InlineData(20, false)]
    public void Records_that_were_purged_during_a_backup_count_if_a_group_had_yet_to_read_them(long committed, bool isFound)
    {
        Point read = new("cluster", 0, [new("t", default, [new(10, 30)])]) { Groups = [new("g", false, [new("t", 0, committed, "")])] };
        Point stored = read with { Topics = [new("t", default, [new(20, 30)])] };

        Assert.Equal(isFound, PurgedWork.Find(read, stored, read.Groups).Contains(new("t", 0)));
        Assert.Single(PurgedWork.Find(read with { Groups = [] }, stored, later: read.Groups));
        Assert.True(PurgedWork.IsPossible(read with { Groups = [] }, stored));
        Assert.False(PurgedWork.IsPossible(read, read));
    }

    [Fact]
    public void Every_flipped_bit_of_a_point_is_noticed()
    {
        byte[] bytes = PointFormat.Write(PointOf(Stored(Batch(0, 4)))).ToArray();
        Assert.Equal(bytes, PointFormat.Write(PointFormat.Read(bytes)).ToArray());

        for (int position = 0; position < bytes.Length; position++)
        {
            byte[] damaged = [.. bytes];
            damaged[position] ^= 1;
            Assert.Throws<FormatException>(() => PointFormat.Read(damaged));
        }
    }

    [Fact]
    public void An_outline_hands_out_every_object_and_keeps_none()
    {
        Point point = PointOf(Stored(Batch(0, 4), Batch(5, 9)));
        List<LogObject> first = [];
        List<LogObject> second = [];

        Assert.Empty(PointFormat.Read(PointFormat.Write(point), first.Add).AllObjects());
        PointFormat.Read(PointFormat.Write(point), second.Add);

        Assert.Equal(point.AllObjects(), first);
        Assert.Equal(point.AllObjects(), second);
    }

    [Fact]
    public void Arbitrary_bytes_are_no_point() => Fuzz.Bytes(
        [PointFormat.Write(PointOf(Stored(Batch(0, 4)))).ToArray()],
        static bytes => Record.Exception(() => PointFormat.Read(bytes)) switch
        {
            null => true,
            FormatException or NotSupportedException => false,
            var other => throw other,
        });

    [Fact]
    public void A_later_format_is_refused_as_such() =>
        Assert.Throws<NotSupportedException>(() => PointFormat.Read(Encoding.UTF8.GetBytes("""{"version":2}""")));

    [Theory]
    [InlineData("orders", "logs/../../etc/0.a.log")]
    [InlineData("orders", "/etc/passwd")]
    [InlineData("../orders", "logs/a/0/0.a.log")]
    public void A_point_names_no_other_path(string topic, string key)
    {
        PointPartition partition = new(0, 5) { Objects = [new(key, 0, 5, 100, 0, 0)] };

        Assert.Throws<FormatException>(() => PointFormat.Read(PointFormat.Write(new("c", 1, [new(topic, default, [partition])]))));
    }

    [Fact]
    public void A_topic_without_an_id_is_stored_under_a_hash_of_its_name()
    {
        string key = BackupKeys.OfLog(new("..", Uuid.Zero, []), 3, 17, "run-1");

        Assert.True(BackupKeys.IsLog(key));
        Assert.EndsWith("/3/00000000000000000017.run-1.log", key);
    }

    [Fact]
    public void Keeping_spares_the_newest_point_and_the_newest_complete_one()
    {
        PointKey[] points = BackupKeys.PointsAmong([.. new[] { 4, 1, 3, 2 }.Select(ms => BackupKeys.OfPoint(ms, "r")), "points/notes.txt"]);

        Assert.Equal([1, 3], Old(completeUpToMs: 2, oldestMs: 100));
        Assert.Equal([1], Old(completeUpToMs: 4, oldestMs: 2));

        IEnumerable<long> Old(long completeUpToMs, long oldestMs) => KeepRules
            .OldPoints(
                points, key => new("c", 0, []) { Problems = key.TimeMs <= completeUpToMs ? [] : [new(default, "x")] }, oldestMs,
                static _ => false)
            .Select(static point => point.Key.TimeMs);
    }

    /// <summary>Each word is a point with one topic: its id, and ! if it is incomplete. A complete point without topics follows.</summary>
    [Theory]
    [InlineData("1 1 1", "2")]
    [InlineData("1 1 2", "1 2")]
    [InlineData("0 1", "1")]
    [InlineData("1 1 1! 1!", "1 3")]
    public void Keeping_spares_the_last_point_of_each_topic_and_its_last_complete_one(string states, string kept)
    {
        Point[] points =
        [
            .. from state in states.Split(' ')
               let partition = new PointPartition(0, 0) { Problem = state.EndsWith('!') ? "down" : null }
               select new Point("c", 0, [new("orders", new(0, (ulong)(state[0] - '0')), [partition])]),
            new("c", 0, []),
        ];
        PointKey[] keys = [.. points.Select(static (_, index) => new PointKey($"{index}", index))];

        Assert.Equal(kept, Kept(needsNoCover: false));
        Assert.Empty(Kept(needsNoCover: true));

        string Kept(bool needsNoCover) => string.Join(
            ' ',
            from old in KeepRules.OldPoints(keys, key => points[key.TimeMs], oldestMs: 100, _ => needsNoCover)
            where old.Uncovered.Count > 0
            select old.Key.Key);
    }

    [Theory]
    [InlineData("logs/a/0/0.old.log", 0, true)]
    [InlineData("logs/a/0/0.old.log", 1, false)]
    [InlineData("logs/a/0/0.named.log", 0, false)]
    [InlineData("logs/server.log", 0, false)]
    public void Only_old_objects_of_ours_that_no_point_names_expire(string key, long modifiedMs, bool expires) => Assert.Equal(
        expires, KeepRules.IsExpiredObject(key, modifiedMs, new HashSet<string> { "logs/a/0/0.named.log" }, KeepRules.UnnamedAgeMs + 1));

    [Fact]
    public void A_new_copy_that_fails_leaves_the_earlier_objects_in_the_point()
    {
        PointPartition earlier = Stored(Batch(0, 4));
        BackupLog log = new(earlier);

        Assert.True(log.TryRestart(isReplaced: true));
        Assert.False(log.TryRestart(isReplaced: true));
        Assert.Equal(earlier with { Problem = "down" }, log.Finish("down", 9));
    }

    [Fact]
    public void Objects_below_the_start_leave_the_point()
    {
        BackupLog log = new(Stored(Batch(0, 4), Batch(5, 9)));

        log.Add(new(10, default, new(5, 10)), null);

        Assert.Equal(5, Assert.Single(log.Finish(null, 9).Objects).BaseOffset);
    }

    [Theory]
    [InlineData(45, 5)]
    [InlineData(90, 10)]
    [InlineData(139, 10)]
    [InlineData(140, 15)]
    public void An_exact_point_ends_before_the_first_batch_with_a_later_record(long timeMs, long end)
    {
        Point later = PointOf(Stored(Batch(0, 4), [.. Batch(5, 9), .. Batch(10, 14)]));

        Assert.Equal(end, Between(timeMs, PointOf(Stored(Batch(0, 4))), later).End);
    }

    [Fact]
    public void An_exact_point_takes_nothing_from_a_log_that_was_replaced()
    {
        PointPartition exact = Between(500, PointOf(Stored(Batch(0, 4))), PointOf(Stored(Batch(0, 9, "other")) with { IsReplaced = true }));

        Assert.Equal(5, exact.End);
        Assert.Null(exact.Problem);
    }

    [Fact]
    public void An_exact_point_keeps_and_names_a_topic_that_the_next_point_lacks()
    {
        Point earlier = PointOf(Stored(Batch(0, 4)));
        ExactPoint exact = new(500, stored => _objects[stored.Key]);

        Assert.Equal(earlier.Topics, exact.Between(earlier, new("cluster", 2, [])).Topics);
        Assert.Contains("lacks the topic", exact.NotContinued[Orders.Name]);
    }

    [Fact]
    public void An_exact_point_sets_groups_to_the_start_of_partitions_that_are_new_to_them()
    {
        PointPartition log = Stored(Batch(0, 4));
        PointTopic returns = Orders with { Name = "returns", Partitions = [log, log] };
        PointTopic prices = Orders with { Name = "prices", Partitions = [log, log] };
        Point earlier = new("cluster", 1, [Orders with { Partitions = [log] }, prices]) { Groups = [Group("shop", (Orders.Name, 0, 3))] };
        Point later = new("cluster", 2, [Orders with { Partitions = [log, log] }, prices, returns])
        {
            Groups = [Group("shop", (Orders.Name, 0, 5), ("returns", 0, 5)), Group("new", ("prices", 1, 5))],
        };

        Point exact = new ExactPoint(long.MaxValue, stored => _objects[stored.Key]).Between(earlier, later);

        Assert.Equal(
            [$"shop {Orders.Name}-0 3", $"shop {Orders.Name}-1 0", "shop returns-0 0", "shop returns-1 0", "new prices-1 0"],
            exact.Groups.SelectMany(static group => group.Offsets.Select(offset => $"{group.Id} {offset.Key()} {offset.Offset}")));

        static PointGroup Group(string id, params (string Topic, int Partition, long Offset)[] offsets) =>
            new(id, IsShareGroup: false, [.. offsets.Select(static each => new GroupOffset(each.Topic, each.Partition, each.Offset, ""))]);
    }

    [Theory]
    [InlineData(24, false)]
    [InlineData(25, true)]
    public void Many_small_objects_are_worth_joining(int count, bool isFragmented) =>
        Assert.Equal(isFragmented, new BackupLog(Stored([.. Offsets(1, count).Select(static at => Batch(at, at))])).IsFragmented);

    private static Point PointOf(PointPartition partition) => new("cluster", 1, [Orders with { Partitions = [partition] }]);

    private PointPartition Between(long timeMs, Point earlier, Point later) =>
        new ExactPoint(timeMs, stored => _objects[stored.Key]).Between(earlier, later).Topics[0].Partitions[0];

    private PointPartition Stored(params byte[][] objects)
    {
        BackupLog log = new(null);
        foreach (byte[] bytes in objects)
        {
            var stored = LogObjects.Describe(bytes, offset => BackupKeys.OfLog(Orders, 0, offset, $"{_objects.Count}"));
            _objects[stored.Object.Key] = bytes;
            log.Add(new(log.Copied.Range.End, bytes, new(0, stored.Object.NextOffset)), stored);
        }

        return log.Finish(null, 1);
    }
}
