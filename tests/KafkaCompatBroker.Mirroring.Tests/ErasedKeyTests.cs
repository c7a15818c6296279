using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Mirroring.Tests;

/// <summary>
/// The comparison of keys, as --exact uses it for a partition that was copied anew. A log has one letter for each offset: v is a value of
/// the key, t its tombstone, V a value in a transaction, c and a its commit and abort, o another key, and a dot is a gap.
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
    public void A_key_is_erased_if_the_later_log_has_no_committed_record_of_it(string earlier, string later, bool isErased) =>
        Assert.Equal(isErased, !Between(PointOf(earlier), PointOf(later)).IsComplete());

    [Fact]
    public void Properties_that_the_earlier_point_could_not_read_come_from_the_later_one()
    {
        Point unread = new("cluster", 1, [new("table", default, [new(0, 0) { Problem = "denied" }])]);

        Assert.Equal("compact", Between(unread, PointOf("v")).Topics[0].Properties["cleanup.policy"]);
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
