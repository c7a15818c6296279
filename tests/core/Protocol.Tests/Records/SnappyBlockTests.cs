using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Records.Compression;
using Snappier;

namespace KafkaCompatBroker.Protocol.Tests.Records;

public sealed class SnappyBlockTests
{
    private static readonly ICompressionCodec Codec = CompressionCodecs.For(CompressionType.Snappy);

    [Fact]
    public void Repetitions_at_every_short_distance_expand_to_what_they_were()
    {
        Random random = new(1);
        List<byte> plain = [];
        for (int distance = 1; distance < 100; distance++)
        {
            for (int left = distance; left > 0; left--) plain.Add((byte)random.Next(256));
            for (int left = random.Next(200); left > 0; left--) plain.Add(plain[^distance]);

            Assert.Equal(plain.ToArray(), Codec.Decompress(Snappy.CompressToArray([.. plain]), plain.Count));
        }
    }

    [Fact]
    public void A_cut_element_behind_a_whole_block_is_refused() =>
        Assert.Throws<RecordFormatException>(() => Codec.Decompress([.. Snappy.CompressToArray("whole"u8), 0x02], 100));
}
