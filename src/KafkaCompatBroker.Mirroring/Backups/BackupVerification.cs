using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>backup verify: checks every batch of a point, without a cluster.</summary>
/// <param name="store">The store.</param>
/// <param name="report">Gets the result.</param>
/// <param name="throttle">Waits until the rate allows so many bytes.</param>
public sealed class BackupVerification(IBackupStore store, CopyReport report, Action<int> throttle)
{
    private byte[] _room = [];

    public void Run(long? atMs)
    {
        Point point = store.Read(new PointChoice(store).Newest(atMs));
        report.Problems(point.AllProblems());
        bool isIntact = point.IsComplete();
        long beganMs = report.NowMs;
        long total = point.Bytes();
        long done = 0;
        foreach (PointTopic topic in point.Topics)
        {
            foreach (LogObject stored in topic.AllObjects())
            {
                isIntact &= Check(topic, stored);
                throttle(stored.Bytes);
                done += stored.Bytes;
                report.ShowProgress(() => $"{CopyReport.Size(done)} of {CopyReport.Size(total)} checked, about "
                    + $"{CopyReport.Span((long)((double)(total - done) / done * (report.NowMs - beganMs)))} left.");
            }
        }

        report.ShowProgress(null);
        report.Say($"The point {CopyReport.Time(point.TimeMs)} " + (isIntact ? $"is intact: {point.Summary()}."
            : "cannot be restored whole. Delete damaged objects: the next backup copies them anew."));
    }

    private bool Check(PointTopic topic, LogObject stored)
    {
        // One more byte shows an object that is too long.
        if (_room.Length <= stored.Bytes) _room = new byte[stored.Bytes + 1];
        bool isIntact = report.Try($"{topic.Name}:", () =>
        {
            Memory<byte> bytes = store.Read(stored, _room.AsMemory(0, stored.Bytes + 1));
            if (LogObjects.FindDamagedBatch(stored, bytes.Span) is { } damage) throw new LostObjectException(damage);
        });

        // A read that has timed out may still write to its buffer.
        if (!isIntact) _room = [];
        return isIntact;
    }
}
