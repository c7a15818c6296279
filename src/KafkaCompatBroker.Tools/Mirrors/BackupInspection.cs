using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.Mirrors.Copying;
using KafkaCompatBroker.Tools.Mirrors.Stores;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>backup list and backup verify. They need no cluster.</summary>
internal sealed class BackupInspection(ToolContext context, BackupStore store, CopyReport report)
{
    public static string Summary(Point point) =>
        $"{CopyReport.Count(point.Topics.Count, "topic")}, {CopyReport.Count(point.Groups.Count, "group")}, "
            + $"{BalanceClient.Size(Bytes(point))}";

    public void List()
    {
        PointKey[] keys = store.ListPoints();
        store.Choose(keys, atMs: null);
        TextTable table = new(new("POINT", 24), new("TOPICS", 7), new("GROUPS", 7), new("SIZE", 10), new("STATE", 0));
        foreach (PointKey key in keys)
        {
            Point? point = null;
            report.Try("A point cannot be read.", () => point = store.Read(key));
            table.Add(
                CopyReport.Time(key.TimeMs), TextTable.Cell(point?.Topics.Count), TextTable.Cell(point?.Groups.Count),
                point is null ? TextTable.Unknown : BalanceClient.Size(Bytes(point)),
                point is null ? "unreadable" : StateOf(point));
        }

        table.Write(context);
    }

    public void Verify(long? atMs, CopyPace pace)
    {
        Point point = store.Read(store.Choose(store.ListPoints(), atMs));
        foreach (string problem in point.Problems) report.Problem(problem);
        using ProgressLine line = new(context, isWanted: true);
        long beganMs = context.NowMs;
        long total = Bytes(point);
        ReusedFrame frame = new();
        foreach (PointTopic topic in point.Topics)
        {
            report.Problems(topic.Name, topic.Partitions.Select(static partition => partition.Problem));
            foreach (LogObject stored in topic.AllObjects())
            {
                if (!report.Try($"{topic.Name}:", () => Check(stored, frame))) frame = new();
                pace.Count(stored.Bytes, context.Stop);
                if (!line.IsDue) continue;
                string left = CopyReport.Span((long)((double)(total - pace.Bytes) / pace.Bytes * (context.NowMs - beganMs)));
                line.Show($"{BalanceClient.Size(pace.Bytes)} of {BalanceClient.Size(total)} checked, about {left} left.");
            }
        }

        line.Dispose();
        report.Say(report.HasProblems
            ? $"The point {CopyReport.Time(point.TimeMs)} cannot be restored whole. Delete damaged objects: "
            + "the next backup copies them anew."
            : $"The point {CopyReport.Time(point.TimeMs)} is intact: {Summary(point)}.");
    }

    private static string StateOf(Point point) =>
        (point.IsComplete() ? "complete" : "incomplete") + (point.Selection is null ? "" : $", of --topics {point.Selection}");

    private static long Bytes(Point point) => point.AllObjects().Sum(static stored => (long)stored.Bytes);

    private void Check(LogObject stored, ReusedFrame frame)
    {
        // One more byte shows an object that is too long.
        Memory<byte> bytes = store.ReadAsync(stored, frame.Room(stored.Bytes + 1)).GetAwaiter().GetResult();
        if (LogObjects.FindDamagedBatch(stored, bytes.Span) is { } damage) throw new ToolFailure(damage);
    }
}
