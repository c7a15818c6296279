using System.Buffers.Binary;
using System.IO.Compression;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Records.Compression;

namespace KafkaCompatBroker.Protocol.Tests.Records;

/// <summary>Batches with a right checksum, whose compressed stream ends early. Java's consumer can never pass one.</summary>
public class CutStreamTests
{
    // Two records as Java's libraries compress them. Kafka 4.4 takes each stream, and refuses it when it is cut at any byte.
    private const string Gzip = "1f8b08000000000000fff360606060cab62a4bcc294d55c04132e8313031312a618a03007e0970813d000000";
    private const string Snappy = "82534e415050590000000001000000010000001f3d3048000000026b3a76616c7565205a060018002e0002020122421e000000";
    private const string Lz4 = "04224d1860408221000000df48000000026b3a76616c75652006000479002e00020201221e0050616c75650000000000";
    private const string Lz4WithChecksums =
        "04224d187440bd21000000df48000000026b3a76616c75652006000479002e00020201221e0050616c7565001472953e000000000540b71b";

    private const string Zstd = "28b52ffd0058f50000a848000000026b3a76616c756520002e000202012200020041cd46eaf205";
    private const string ZstdWithChecksum = "28b52ffd0458f50000a848000000026b3a76616c756520002e000202012200020041cd46eaf2058d9bcc38";
    private const string EmptyGzipMember = "1f8b08000000000000ff03000000000000000000";
    private const int GzipHeaderBytes = 10;

    [Theory]
    [InlineData(CompressionType.Gzip, Gzip)]
    [InlineData(CompressionType.Snappy, Snappy)]
    [InlineData(CompressionType.Lz4, Lz4)]
    [InlineData(CompressionType.Lz4, Lz4WithChecksums)]
    [InlineData(CompressionType.Zstd, Zstd)]
    [InlineData(CompressionType.Zstd, ZstdWithChecksum)]
    public void A_stream_that_is_cut_at_any_byte_is_refused(CompressionType codec, string hex)
    {
        byte[] stream = Convert.FromHexString(hex);
        Assert.Null(Produce(codec, stream));
        Assert.All(Enumerable.Range(0, stream.Length), length => Assert.Equal(ErrorCode.InvalidRecord, Produce(codec, stream[..length])));
    }

    [Theory]
    [InlineData(CompressionType.Gzip, Gzip, 8)]
    [InlineData(CompressionType.Lz4, Lz4WithChecksums, 4)]
    public void A_stored_batch_whose_trailer_is_cut_stays_readable(CompressionType codec, string hex, int trailerBytes)
    {
        for (int cut = 1; cut <= trailerBytes; cut++) Assert.Equal(2, CountStored(codec, Convert.FromHexString(hex)[..^cut]));
    }

    [Theory]
    [InlineData(CompressionType.Gzip, Gzip + "00")]
    [InlineData(CompressionType.Gzip, Gzip + "1f00")]
    [InlineData(CompressionType.Gzip, Gzip + "0102030405060708090a0b0c")]
    [InlineData(CompressionType.Gzip, EmptyGzipMember + Gzip + EmptyGzipMember + "00")]
    [InlineData(CompressionType.Lz4, Lz4WithChecksums + "00")]
    public void Bytes_may_follow_a_whole_stream(CompressionType codec, string hex) =>
        Assert.Null(Produce(codec, Convert.FromHexString(hex)));

    [Fact]
    public void A_Snappy_block_without_bytes_is_refused_but_stays_readable()
    {
        byte[] stream = Convert.FromHexString(Snappy + "00000000");
        Assert.Equal(ErrorCode.InvalidRecord, Produce(CompressionType.Snappy, stream));
        Assert.Equal(2, CountStored(CompressionType.Snappy, stream));
        Assert.Null(Produce(CompressionType.Snappy, Convert.FromHexString(Snappy)));
    }

    [Fact]
    public void A_further_gzip_member_must_be_whole_once_its_header_is()
    {
        byte[] member = Convert.FromHexString(EmptyGzipMember);
        Assert.All(Enumerable.Range(0, member.Length + 1), length => Assert.Equal(
            length < GzipHeaderBytes || length == member.Length ? null : ErrorCode.InvalidRecord,
            Produce(CompressionType.Gzip, [.. Convert.FromHexString(Gzip), .. member[..length]])));
    }

    // The inflater takes its input 8 KiB at a time, so the trailer falls on every side of that border.
    [Fact]
    public void The_end_of_a_gzip_stream_is_found_at_every_length()
    {
        var gzip = CompressionCodecs.For(CompressionType.Gzip);
        for (int size = 8_100; size < 8_180; size++)
        {
            var builder = new RecordBatchBuilder(new RecordBatchOptions());
            builder.Append(1_000, null, new byte[size]);
            RecordBatchView.TryRead(builder.Build(), out var plain);
            byte[] stream = [.. gzip.Compress(plain.RecordBytes[..5]), .. Stored(plain.RecordBytes[5..])];
            Assert.Null(Produce(CompressionType.Gzip, stream, count: 1));
            Assert.Null(Produce(CompressionType.Gzip, [.. stream, .. new byte[20_000]], count: 1));
            for (int cut = 1; cut <= 10; cut++) Assert.Equal(ErrorCode.InvalidRecord, Produce(CompressionType.Gzip, stream[..^cut], 1));
        }
    }

    private static byte[] Stored(ReadOnlySpan<byte> bytes)
    {
        using var output = new MemoryStream();
        using (var gzip = new GZipStream(output, CompressionLevel.NoCompression)) gzip.Write(bytes);
        return output.ToArray();
    }

    private static int CountStored(CompressionType codec, byte[] stream)
    {
        RecordBatchView.TryRead(Batch(codec, stream, count: 2), out var batch);
        using var reader = new RecordReader(batch);
        int count = 0;
        while (reader.MoveNext()) count++;
        return count;
    }

    private static ErrorCode? Produce(CompressionType codec, byte[] stream, int count = 2) =>
        RecordBatchValidator.Validate(Batch(codec, stream, count), new ValidationRules(), 1_000).Rejection?.Error;

    private static byte[] Batch(CompressionType codec, byte[] stream, int count)
    {
        var builder = new RecordBatchBuilder(new RecordBatchOptions { Codec = codec });
        for (int index = 0; index < count; index++) builder.Append(1_000 + index, null, null);
        byte[] bytes = [.. builder.Build().AsSpan(0, RecordBatchLayout.Records), .. stream];
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(RecordBatchLayout.Length), bytes.Length - RecordBatchLayout.Overhead);
        BinaryPrimitives.WriteUInt32BigEndian(
            bytes.AsSpan(RecordBatchLayout.Crc), Crc32C.Compute(bytes.AsSpan(RecordBatchLayout.Attributes)));
        return bytes;
    }
}
