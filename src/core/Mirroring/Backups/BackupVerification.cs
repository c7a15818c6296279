using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>backup verify: checks every batch of a point, without a cluster.</summary>
/// <param name="report">Gets the result.</param>
/// <param name="throttle">Waits until the rate allows so many bytes.</param>
public sealed class BackupVerification(IBackupStore store, CopyReport report, Action<int> throttle)
{
    private byte[] _room = [];
    private int _recoverable;

    public void Run(long? atMs, ITopicSelection? selection = null)
    {
        PointChoice choice = new(store);
        Point point = store.Read(choice.Choose(atMs, selection));
        point = point with { Topics = [.. point.Topics.Where(topic => selection?.Matches(topic.Name) != false)] };
        string[] names = point.Topics.ToArray(static topic => topic.Name);
        foreach (FormerTopic former in choice.FindLacking(point, selection, name => selection?.Matches(name) != false))
        {
            if (selection is not null || former.IsLeftOut) report.Warn($"{former}");
        }

        if (selection is not null && (names.Length == 0 || selection.Unmatched(names).Any()))
        {
            string lacking = string.Join(", ", selection.Unmatched(names).DefaultIfEmpty($"{selection}"));
            throw new CommandFailure($"The restore point {CopyReport.Time(point.TimeMs)} has no topic {lacking}.");
        }

        report.Problems(point.AllProblems());
        int unreadable = 0;
        long beganMs = report.NowMs;
        long total = point.Bytes();
        long done = 0;
        foreach (PointTopic topic in point.Topics)
        {
            foreach (LogObject stored in topic.AllObjects())
            {
                if (!Check(topic, stored)) unreadable++;
                throttle(stored.Bytes);
                done += stored.Bytes;
                report.ShowProgress(() => $"{CopyReport.Size(done)} of {CopyReport.Size(total)} checked, about "
                    + $"{CopyReport.Span((long)((double)(total - done) / done * (report.NowMs - beganMs)))} left.");
            }
        }

        report.ShowProgress(null);
        bool isIntact = unreadable == 0;
        report.Say($"Restore point {CopyReport.Time(point.TimeMs)} " + (isIntact && point.IsComplete() ? $"is intact: {point.Summary()}."
            : isIntact ? "cannot be restored whole, because its backup was incomplete. backup list shows the complete restore points."
            : unreadable == _recoverable ? "needs deleted objects that the store still keeps. Recover them, and verify again."
            : "cannot be restored whole. While the cluster has the records, move damaged objects away: the next backup copies them anew. "
                + "Otherwise restore --accept-loss saves their intact batches."));
    }

    private bool Check(PointTopic topic, LogObject stored)
    {
        // One more byte shows an object that is too long.
        if (_room.Length <= stored.Bytes) _room = new byte[stored.Bytes + 1];
        bool isIntact = report.Try($"{topic.Name}:", () =>
        {
            try
            {
                Memory<byte> bytes = store.Read(stored, _room.AsMemory(0, stored.Bytes + 1));
                if (!bytes.Span.Overlaps(_room)) _room = [];
                if (LogObjects.FindDamagedBatch(stored, bytes.Span) is { } damage) throw new LostObjectException(damage);
            }
            catch (LostObjectException hidden) when (hidden.IsRecoverable)
            {
                _recoverable++;
                throw;
            }
        });

        // A read that has timed out may still write to its buffer.
        if (!isIntact) _room = [];
        return isIntact;
    }
}
