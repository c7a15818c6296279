using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;

namespace KafkaCompatBroker.Mirroring.Tests;

public sealed class ExpiryTests
{
    private readonly Store _store = new();

    [Fact]
    public void Keeping_reads_each_point_once_and_deletes_the_objects_of_only_the_expired_one()
    {
        for (int time = 1; time <= 5; time++) _store.Add(time, selection: null, $"{time}", "shared");

        new BackupExpiry(_store, new Report(), givenUp: null).Run(oldestMs: 2, selection: null, previous: null);

        Assert.Equal([1, 2, 3, 4, 5], _store.Reads.Order());
        Assert.Equal([BackupKeys.OfPoint(1, "run"), Store.KeyOf("1")], _store.Deleted);
    }

    [Fact]
    public void An_old_point_that_stays_keeps_its_objects()
    {
        _store.Add(1, selection: "other", "of-other");
        _store.Add(2, selection: null, "expired");
        _store.Add(3, selection: null, "newest");

        new BackupExpiry(_store, new Report(), givenUp: null).Run(oldestMs: 100, selection: null, previous: null);

        Assert.Equal([BackupKeys.OfPoint(2, "run"), Store.KeyOf("expired")], _store.Deleted);
    }

    private sealed class Store : IBackupStore
    {
        private readonly Dictionary<string, Point> _points = [];

        public List<long> Reads { get; } = [];

        public List<string> Deleted { get; } = [];

        public string Location => "the store";

        public static string KeyOf(string name) => $"logs/topic/0/0.{name}.log";

        public void Add(long timeMs, string? selection, params string[] objects)
        {
            LogObject[] stored = [.. objects.Select(static name => new LogObject(KeyOf(name), 0, 1, 1, 0, 0))];
            Write(new("cluster", timeMs, [new("topic", default, [new(0, 1) { Objects = stored }])]) { Selection = selection }, "run");
        }

        public T List<T>(string folder, Func<IEnumerable<ListedObject>, T> collect) => collect(
            from key in folder == BackupKeys.Points ? _points.Keys
                : _points.Values.SelectMany(static point => point.AllObjects()).Select(static stored => stored.Key).Distinct()
            where !Deleted.Contains(key)
            select new ListedObject(key, 1, ModifiedMs: 0));

        public IEnumerable<ListedObject> ListUnfinished() => [];

        public Point Read(PointKey point) => ReadOutline(point);

        public Point ReadOutline(PointKey point, Action<LogObject>? takeObject = null)
        {
            Reads.Add(point.TimeMs);
            foreach (LogObject stored in _points[point.Key].AllObjects()) takeObject?.Invoke(stored);
            return _points[point.Key];
        }

        public Memory<byte> Read(LogObject stored, Memory<byte> room) => throw new NotSupportedException();

        public void Write(Point point, string run) => _points.Add(BackupKeys.OfPoint(point.TimeMs, run), point);

        public void Delete(string key) => Deleted.Add(key);
    }

    private sealed class Report() : CopyReport(isDryRun: false)
    {
        public override long NowMs => 0;

        public override long WallClockMs => 2 * KeepRules.UnnamedAgeMs;

        public override void Say(string line) => Assert.StartsWith("Deleted", line);

        public override void Warn(string text) => Assert.Fail(text);

        public override void Problem(string text) => Assert.Fail(text);

        public override void ShowProgress(Func<string>? text) => throw new NotSupportedException();

        public override void Pause(int ms) => throw new NotSupportedException();

        public override string? Attempt(Action work) => throw new NotSupportedException();
    }
}
