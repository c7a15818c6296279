using System.Text;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Records.Compression;

namespace KafkaCompatBroker.Protocol.Tests.Records;

/// <summary>Where liblz4 and libzstd are not installed, managed code stands in: it must read and write the same.</summary>
public class ManagedCodecTests
{
    private const int BytesMax = 4 * 1024 * 1024;

    private static readonly ICompressionCodec[] Managed = [new Lz4Codec(isNative: false), new ZstdCodec(isNative: false)];

    [Theory]
    [InlineData(null)]
    [InlineData(1)]
    [InlineData(12)]
    public void What_managed_code_writes_is_read_by_both(int? level)
    {
        Random random = new(1);
        byte[] text =
            [.. Enumerable.Range(0, 10_000).SelectMany(id => Encoding.UTF8.GetBytes($"{{\"id\":{id},\"user\":{random.Next(1000)}}}"))];

        foreach (ICompressionCodec managed in Managed)
        {
            byte[] compressed = managed.Compress(text, level);
            Assert.True(compressed.Length < text.Length / 2);
            Assert.Equal(text, managed.Decompress(compressed, BytesMax));
            Assert.Equal(text, CompressionCodecs.For(managed.Type).Decompress(compressed, BytesMax));
        }
    }

    [Fact]
    public void Managed_code_reads_what_clients_wrote_and_refuses_what_is_damaged()
    {
        Random random = new(2);
        HashSet<CompressionType> seen = [];
        foreach (byte[] bytes in CompressedBatches())
        {
            Assert.Equal(RecordBatchStatus.Ok, RecordBatchView.TryRead(bytes, out RecordBatchView batch));
            ICompressionCodec managed = Managed.Single(codec => codec.Type == (CompressionType)(bytes[22] & 7));
            seen.Add(managed.Type);
            byte[] records = batch.RecordBytes.ToArray();
            Assert.Equal(Outcome(CompressionCodecs.For(managed.Type), records), Outcome(managed, records));
            for (int round = 0; round < 200; round++)
            {
                byte[] damaged = [.. records];
                damaged[random.Next(damaged.Length)] ^= (byte)random.Next(1, 256);
                // Any result but a crash or an endless expansion is fine: two versions of a library may differ in what they still accept.
                Outcome(managed, damaged);
            }
        }

        Assert.Equal(2, seen.Count);
    }

    [Fact]
    public void A_bomb_is_cut_off()
    {
        foreach (ICompressionCodec managed in Managed)
        {
            byte[] bomb = managed.Compress(new byte[16 * 1024 * 1024]);
            Assert.Throws<RecordFormatException>(() => managed.Decompress(bomb, BytesMax));
        }
    }

    private static IEnumerable<byte[]> CompressedBatches() =>
        from path in Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "Golden", "records"), "*.jsonl")
        from line in GoldenRecords.Lines(Path.GetFileName(path))
        where line.TryGetProperty("hex", out _)
        let bytes = line.Bytes()
        where bytes.Length > 61 && bytes[16] == 2 && (bytes[22] & 7) is 3 or 4
        where RecordBatchView.TryRead(bytes, out _) == RecordBatchStatus.Ok
        select bytes;

    private static string Outcome(ICompressionCodec codec, byte[] records)
    {
        try
        {
            return Convert.ToHexString(codec.Decompress(records, BytesMax));
        }
        catch (RecordFormatException)
        {
            return "refused";
        }
    }
}
