using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Mirroring.Tests;

/// <summary>
/// The comparison of keys, as a copy uses it after a gap, and --exact between two points. A log has one letter for each offset:
/// v is a value of the key, t its tombstone, V a value in a transaction, c and a its commit and abort, o another key, and a dot is a gap.
/// </summary>
public sealed class ErasedKeyTests
{
    private readonly Dictionary<string, byte[]> _objects = [];

    [Theory]
    [InlineData("vo", "voo", false)]
    [InlineData("vo", ".ov", false)]
    [InlineData("vo", ".ot", false)]
    [InlineData("vo", ".o.o", true)]
    [InlineData("vo", ".o.Vc", false)]
    [InlineData("vo", ".o.Va", true)]
    [InlineData("Vc", "...o", true)]
    [InlineData("Va", "...o", false)]
    [InlineData("vt", "...o", false)]
    [InlineData("Vtc", "...o", false)]
    public void A_key_is_erased_if_the_later_log_has_no_committed_record_of_it(string earlier, string later, bool isErased)
    {
        ExactPoint exact = new(1, stored => _objects[stored.Key]);
        exact.Between(PointOf(earlier), PointOf(later));

        Assert.Equal(isErased, exact.NotContinued.Count > 0);
    }

    [Fact]
    public void Properties_that_the_earlier_point_could_not_read_come_from_the_later_one()
    {
        Point unread = new("cluster", 1, [new("table", default, [new(0, 0) { Problem = "denied" }])]);

        Assert.Equal("compact", Between(unread, PointOf("v")).Topics[0].Properties["cleanup.policy"]);
    }

    [Theory]
    [InlineData("vo", ".oov .oov .oo.ov", null)]
    [InlineData("vo", ".oov .oov .oov .oo.ov .oo.ov .oo.o.ov", null)]
    [InlineData("vo", ".oov .oov .oo..o", 0L)]
    [InlineData("vo vot", ".o.o", null)]
    [InlineData("vo .o.o", ".o.o", null)]
    public void Logs_may_change_between_the_responses_of_a_comparison(string copies, string sources, long? erased) =>
        Assert.Equal(erased, new KeyComparison(new(Changing(copies)), new(Changing(sources))).FindMissingKey());

    [Theory]
    [InlineData("compact", ".o.o", true)]
    [InlineData("delete", ".o.o", true)]
    [InlineData("compact", ".o.v", false)]
    public void A_first_copy_passes_a_gap_and_is_compared_in_steps_before_it_counts(string policy, string later, bool isErased)
    {
        Dictionary<string, string> properties = new() { ["cleanup.policy"] = policy };
        PointTopic topic = new("table", default, [new(0, 4)]) { Properties = properties };
        PartitionCopy copy = new(topic, 0, new()) { DefersKeyCheckUntilWallClockMs = 1 };
        LogRead source = Changing($"voto {later}");
        copy.TryOpen(new(default, null), new(0, new(0, 4)), () => []);
        while (copy.End < 4) copy.Confirm(copy.Take(source(copy.Cursor.FetchOffset), wallClockMs: 0)!.Range.End);
        Assert.NotNull(CopyWait.FindProblem(copy, 4));

        KeyCheck check = new(copy, Changing($"v{later[1..]}"), source, wallClockMs: 0);
        int pauses = 0;
        while (check.Step()) pauses++;
        copy.Interrupt("The leader has changed.");

        Assert.InRange(pauses, 3, 10);
        Assert.Equal((isErased, isErased), (copy.NeedsNewCopy is not null, CopyWait.FindProblem(copy, 4) is not null));
    }

    // Each response has one batch, from the next of these states of a log. The last state stays.
    private static LogRead Changing(string states)
    {
        Queue<string> left = new(states.Split(' '));
        return offset =>
        {
            string log = left.Count > 1 ? left.Dequeue() : left.Peek();
            return new(log.Select(BatchOf).Skip((int)offset).FirstOrDefault(static batch => batch.Length > 0), new(0, log.Length));
        };
    }

    private static byte[] BatchOf(char letter, int offset)
    {
        if (letter == '.') return [];
        RecordBatchBuilder builder = new(letter == 'V' ? new() { ProducerId = 1, ProducerEpoch = 0, IsTransactional = true } : new());
        builder.Append(0, letter == 'o' ? [1] : [0], letter == 't' ? null : new byte[1]);
        byte[] batch = letter is 'c' or 'a' ? ControlRecords.EndTransactionMarker(letter == 'c', 1, 0, 0, 0) : builder.Build();
        RecordBatchEdit.SetBaseOffset(batch, offset);
        return batch;
    }

    private Point Between(Point earlier, Point later) => new ExactPoint(1, stored => _objects[stored.Key]).Between(earlier, later);

    private Point PointOf(string log)
    {
        _objects[log] = [.. log.SelectMany(BatchOf)];
        PointPartition partition = new(0, log.Length) { Objects = [LogObjects.Describe(_objects[log], _ => log).Object] };
        Dictionary<string, string> properties = new() { ["cleanup.policy"] = "compact" };
        return new("cluster", 1, [new("table", default, [partition]) { Properties = properties }]);
    }
}
