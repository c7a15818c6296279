using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Mirroring.Tests;

public sealed class ExpiryTests
{
    private readonly Store _store = new();

    [Fact]
    public void Keeping_reads_each_point_once_and_deletes_the_objects_of_only_the_expired_one()
    {
        for (int time = 1; time <= 5; time++) _store.Add(time, selection: null, $"{time}", "shared");

        Assert.Empty(Run(_store, oldestMs: 2).Warnings);

        Assert.Equal([1, 2, 3, 4, 5], _store.Reads.Order());
        Assert.Equal([BackupKeys.OfPoint(1, "run"), Store.KeyOf("1")], _store.Deleted);
    }

    [Fact]
    public void An_old_point_that_stays_keeps_its_objects()
    {
        _store.Add(1, selection: "other", "of-other");
        _store.Add(2, selection: null, "expired");
        _store.Add(3, selection: null, "newest");

        Assert.Empty(Run(_store).Warnings);

        Assert.Equal([BackupKeys.OfPoint(2, "run"), Store.KeyOf("expired")], _store.Deleted);
    }

    /// <summary>Before any change of the store, a run may die, or another may run, which may die too.</summary>
    [Fact]
    public void Whatever_interrupts_it_each_topic_keeps_its_last_backup_and_in_the_end_no_other()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            Random random = new(seed);
            Store store = new();
            Dictionary<string, string> last = [];
            for (int time = 1; time <= 5; time++)
            {
                string[] names = ["_schemas", "live", .. Enumerable.Range(0, 4).Where(_ => random.Next(2) == 0).Select(each => $"t{each}")];
                PointTopic[] topics = [.. names.Select(name => Topic(name, last[name] = Store.KeyOf($"{name}-{time}")))];
                store.Write(new("cluster", time, topics) { Groups = [new("g", false, [.. names.Select(Offset)])] }, "ffffff");
            }

            int disturbances = 6;
            store.BeforeChange = () =>
            {
                Assert.Subset(store.Named(), last.Values.ToHashSet());
                Assert.Empty(store.Named().Intersect(store.Deleted));
                if (random.Next(3) > 0 || disturbances-- <= 0) return;
                if (random.Next(2) == 0) throw new OperationCanceledException();
                Expire(store);
            };
            for (int run = 0; run < 8; run++) Expire(store);

            Assert.Equal(last.Values.Where(IsRecords).Order(), store.Objects.Except(store.Deleted).Where(IsRecords).Order());
            Assert.All(store.Points.Values, static point =>
            {
                Assert.Contains(point.Topics, point.HasSchemas);
                Assert.Equal(point.TimeMs < 5, point is { Partial: not null, Selection: not null });
                Assert.Equal(
                    point.Partial?.Topics ?? point.Topics.Select(static topic => topic.Name),
                    point.Groups[0].Offsets.Select(static offset => offset.Topic));
            });
        }

        static bool IsRecords(string key) => !key.Contains("_schemas", StringComparison.Ordinal);

        static GroupOffset Offset(string topic) => new(topic, 0, 1, "");
    }

    [Fact]
    public void A_point_stays_whole_while_it_is_the_last_complete_backup_of_a_topic_that_still_exists()
    {
        PointTopic failed = new("orders", default, [new(0, 0) { Problem = "down" }]);
        _store.Write(new("cluster", 1, [Topic("orders", Store.KeyOf("1")), failed with { Name = "other" }]), "a");
        _store.Write(new("cluster", 2, [failed, Topic("other", Store.KeyOf("2"))]), "a");
        Expire(_store);
        Assert.Empty(_store.Deleted);

        _store.Write(new("cluster", 3, [Topic("other", Store.KeyOf("3"))]), "a");
        Expire(_store);

        Point partial = PointFormat.Read(PointFormat.Write(_store.Points.Values.Single(static point => point.TimeMs == 1)));
        Assert.Equal(("orders", "other"), (Assert.Single(partial.Partial!.Topics), Assert.Single(partial.Problems).UnlistedTopic()));
    }

    [Fact]
    public void No_point_is_read_while_none_is_old_and_no_object_is_in_doubt()
    {
        _store.Add(1, selection: null);
        _store.Add(2, selection: null);

        Assert.Empty(Run(_store, oldestMs: 1).Said);
        Assert.Empty(_store.Reads);
    }

    [Fact]
    public void The_objects_of_the_continued_point_stay_after_that_point_has_expired()
    {
        _store.Add(1, selection: null, "continued");
        _store.Add(2, selection: null, "newest");

        Run(_store, previous: _store.Points.Values.First());

        Assert.Equal([BackupKeys.OfPoint(1, "run")], _store.Deleted);
    }

    [Fact]
    public void An_unfinished_upload_is_deleted_only_after_a_day()
    {
        _store.Unfinished = [new("old", 1_000, KeepRules.UnnamedAgeMs - 1), new("young", 1, KeepRules.UnnamedAgeMs)];
        _store.Add(1, selection: null);
        _store.Add(2, selection: null);

        Assert.Equal(["Deleted 1 point and 1 object of 1.0 kB."], Run(_store).Said);
        Assert.Equal([BackupKeys.OfPoint(1, "run"), "old"], _store.Deleted);
    }

    [Fact]
    public void No_object_is_deleted_while_a_point_cannot_be_read()
    {
        for (int time = 1; time <= 3; time++) _store.Add(time, selection: null, $"{time}");
        _store.Damaged = BackupKeys.OfPoint(2, "run");

        RecordedReport report = Run(_store);

        Assert.Equal([BackupKeys.OfPoint(1, "run")], _store.Deleted);
        Assert.StartsWith($"No object is deleted while {_store.Damaged} cannot be read", Assert.Single(report.Failures));
        Assert.Contains($"{_store.Damaged} is missing.", report.Warnings);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_point_that_one_listing_misses_keeps_its_objects(int listing)
    {
        _store.Add(200, selection: null, "named");
        _store.EmptyListing = listing;

        Run(_store);

        Assert.Empty(_store.Deleted);
    }

    [Fact]
    public void A_dry_run_changes_nothing_and_says_what_the_real_run_then_does()
    {
        WriteLastPointOfTwoTopics("a");
        _store.Unfinished = [new("upload", 1_999, 0)];

        RecordedReport dry = Run(_store, isDryRun: true);
        Assert.Equal((0, 2), (_store.Deleted.Count, _store.Points.Count));
        RecordedReport real = Run(_store);

        string point = $"restore point {CopyReport.Time(1)}";
        string replaced = $"the {point} with a partial one, of x, y.", deleted = "0 points and 2 objects of 2.0 kB.";
        Assert.Equal([$"Would replace {replaced}", $"Would delete {deleted}"], dry.Said);
        Assert.Equal([$"Replaced {replaced}", $"Deleted {deleted}"], real.Said);
        Assert.Matches($"{point} is kept, .*--expire-topics gives them up: x, y$", Assert.Single(real.Warnings));
    }

    [Theory]
    [InlineData("", "live-1 x y")]
    [InlineData("x", "live-1 x")]
    public void Only_the_topics_that_are_given_up_lose_their_last_backup(string only, string lost)
    {
        WriteLastPointOfTwoTopics("a");
        Func<object?[], object?> matches = arguments => only == "" || only.Equals(arguments[0]);

        Run(_store, givenUp: Stub.Of<ITopicSelection>((nameof(ITopicSelection.Matches), matches)));

        Assert.Equal(lost.Split(' ').Select(Store.KeyOf), _store.Deleted.Where(BackupKeys.IsLog).Order());
    }

    [Fact]
    public void A_point_whose_replacement_would_sort_before_it_stays_whole()
    {
        WriteLastPointOfTwoTopics("zzz");

        Assert.Matches("still has the records of all its topics.*zzz.json has been renamed", Assert.Single(Run(_store).Failures));
        Assert.Empty(_store.Deleted);
    }

    private static RecordedReport Run(
        Store store, long oldestMs = 100, bool isDryRun = false, Point? previous = null, ITopicSelection? givenUp = null)
    {
        RecordedReport report = new(isDryRun, 2 * KeepRules.UnnamedAgeMs);
        new BackupExpiry(store, report, givenUp).Run(oldestMs, selection: null, previous);
        return report;
    }

    private void WriteLastPointOfTwoTopics(string run)
    {
        PointTopic[] topics = [Topic("live", Store.KeyOf("live-1")), Topic("x", Store.KeyOf("x")), Topic("y", Store.KeyOf("y"))];
        _store.Write(new("cluster", 1, topics), run);
        _store.Write(new("cluster", 2, [Topic("live", Store.KeyOf("live-2"))]), run);
    }

    private static PointTopic Topic(string name, string key) => new(name, default, [new(0, 1) { Objects = [new(key, 0, 1, 1, 0, 0)] }]);

    private static void Expire(Store store) => Fuzz.RunsWithout<OperationCanceledException>(() => Assert.Empty(Run(store).Failures));

    private sealed class Store : IBackupStore
    {
        private int _listings;

        public Dictionary<string, Point> Points { get; } = [];

        public HashSet<string> Objects { get; } = [];

        public Action? BeforeChange { get; set; }

        public ListedObject[] Unfinished { get; set; } = [];

        /// <summary>The key of a point that is listed, but cannot be read.</summary>
        public string? Damaged { get; set; }

        /// <summary>Which listing of the points shows none, counted from 1.</summary>
        public int EmptyListing { get; set; }

        public List<long> Reads { get; } = [];

        public List<string> Deleted { get; } = [];

        public string Location => "the store";

        public static string KeyOf(string name) => $"logs/topic/0/0.{name}.log";

        public void Add(long timeMs, string? selection, params string[] objects)
        {
            LogObject[] stored = [.. objects.Select(static name => new LogObject(KeyOf(name), 0, 1, 1, 0, 0))];
            Write(new("cluster", timeMs, [new("topic", default, [new(0, 1) { Objects = stored }])]) { Selection = selection }, "run");
        }

        public HashSet<string> Named() =>
            [.. Points.Values.SelectMany(static point => point.AllObjects()).Select(static stored => stored.Key)];

        public T List<T>(string folder, Func<IEnumerable<ListedObject>, T> collect) => collect(
            from key in folder != BackupKeys.Points ? Objects.Except(Deleted) : ++_listings == EmptyListing ? [] : Points.Keys
            select new ListedObject(key, 1, ModifiedMs: 0));

        public IEnumerable<ListedObject> ListUnfinished() => Unfinished;

        public Point Read(PointKey point) => ReadOutline(point);

        public Point ReadOutline(PointKey point, Action<LogObject>? takeObject = null)
        {
            Reads.Add(point.TimeMs);
            if (point.Key == Damaged || !Points.TryGetValue(point.Key, out Point? read))
            {
                throw new LostObjectException($"{point.Key} is missing.");
            }

            foreach (LogObject stored in read.AllObjects()) takeObject?.Invoke(stored);
            return read;
        }

        public Memory<byte> Read(LogObject stored, Memory<byte> room) => throw new NotSupportedException();

        public void Write(Point point, string run)
        {
            BeforeChange?.Invoke();
            Points[BackupKeys.OfPoint(point.TimeMs, run)] = point;
            Objects.UnionWith(Named());
        }

        public void Delete(string key)
        {
            BeforeChange?.Invoke();
            Points.Remove(key);
            Deleted.Add(key);
        }
    }
}
