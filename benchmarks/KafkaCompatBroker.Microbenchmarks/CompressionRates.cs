using System.Buffers;
using System.Diagnostics;
using System.Text;
using KafkaCompatBroker.Protocol.Records.Compression;

namespace KafkaCompatBroker.Microbenchmarks;

/// <summary>Every codec on 64 KiB of JSON, in managed code and by the system's library: whether that one is worth looking for.</summary>
internal static class CompressionRates
{
    public static void Run()
    {
        Random random = new(1);
        StringBuilder text = new();
        while (text.Length < 64 * 1024)
        {
            text.Append($$"""{"order":{{random.Next()}},"customer":"customer-{{random.Next(500)}}","cents":{{random.Next(9999)}}}""");
        }

        byte[] plain = Encoding.UTF8.GetBytes(text.ToString(0, 64 * 1024));

        Console.WriteLine("| codec | compress MB/s | expand MB/s | size |\n|---|---|---|---|");
        Row("gzip", new GzipCodec(), plain);
        Row("snappy", new SnappyCodec(), plain);
        Row("lz4, managed", new Lz4Codec(isNative: false), plain);
        if (NativeCodecLibrary.HasLz4) Row("lz4, liblz4", new Lz4Codec(isNative: true), plain);
        Row("zstd, managed", new ZstdCodec(isNative: false), plain);
        if (NativeCodecLibrary.HasZstd) Row("zstd, libzstd", new ZstdCodec(isNative: true), plain);
    }

    private static void Row(string name, ICompressionCodec codec, byte[] plain)
    {
        ArrayBufferWriter<byte> packed = new();
        byte[] room = new byte[plain.Length];
        double compressUs = ShortestUs(() =>
        {
            packed.ResetWrittenCount();
            using Compressor compressor = codec.StartWriting(packed);
            compressor.Write(plain);
            compressor.Finish();
        });
        double expandUs = ShortestUs(() =>
        {
            using Decompressor decompressor = codec.StartReading();
            for (int left = plain.Length; left > 0;) left -= decompressor.Read(packed.WrittenSpan, room);
        });
        double share = (double)packed.WrittenCount / plain.Length;
        Console.WriteLine($"| {name} | {plain.Length / compressUs:F0} | {plain.Length / expandUs:F0} | {share:P0} |");
    }

    // The best run of a second: one that was fully compiled and that nothing disturbed.
    private static double ShortestUs(Action work)
    {
        double shortest = double.MaxValue;
        for (Stopwatch all = Stopwatch.StartNew(); all.Elapsed.TotalSeconds < 1;)
        {
            long start = Stopwatch.GetTimestamp();
            work();
            shortest = Math.Min(shortest, Stopwatch.GetElapsedTime(start).TotalMicroseconds);
        }

        return shortest;
    }
}
