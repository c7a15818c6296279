using System.Text;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Measuring;

/// <summary>The keys and values that kafka-producer-perf-test sends, by the number of the record.</summary>
internal static class Payloads
{
    // More than a batch holds, so that a codec finds no value twice.
    private const int LetterBytes = 2 * 1024 * 1024;

    public static byte[] Letters(Random random, int count) => random.GetItems("ABCDEFGHIJKLMNOPQRSTUVWXYZ"u8, count);

    public static Func<long, ReadOnlyMemory<byte>?> Keys(GivenOptions given, Random random) =>
        (given.Value("key-distribution")?.ToLowerInvariant(), given.Positive("record-key-range")) switch
        {
            (null or "none", null) => static _ => null,
            ("range", { } range) => i => Digits(i % range),
            ("random", { } range) => _ => Digits(random.NextInt64(range)),
            _ => throw new UsageException("--key-distribution is none, or range or random together with --record-key-range."),
        };

    public static Func<long, ReadOnlyMemory<byte>> Values(ToolContext context, GivenOptions given, Random random, long count)
    {
        if (given.Has("payload-monotonic")) return Digits;
        if (given.Positive("record-size") is { } wanted)
        {
            int size = wanted <= Array.MaxLength ? (int)wanted : throw new UsageException($"--record-size {wanted} is too large.");
            int kinds = (int)Math.Clamp(LetterBytes / size, 1, count);
            byte[] letters = Letters(random, kinds * size);
            return i => letters.AsMemory((int)(i % kinds) * size, size);
        }

        string file = given.Value("payload-file")
            ?? throw new UsageException("one of the arguments --record-size --payload-file --payload-monotonic is required");
        context.Out.WriteLine($"Reading payloads from: {Path.GetFullPath(file)}");
        string text = File.Exists(file) ? File.ReadAllText(file) : "";
        byte[][] values = Split(text, given.Value("payload-delimiter") ?? "\n").ToArray(Encoding.UTF8.GetBytes);
        if (values.Length == 0) throw new ToolFailure("File does not exist or empty file provided.");
        context.Out.WriteLine($"Number of records read: {values.Length}");
        return _ => values[random.Next(values.Length)];
    }

    /// <summary>The delimiter is a regular expression, as for Java's Scanner; a single character stands for itself.</summary>
    private static IEnumerable<string> Split(string text, string delimiter)
    {
        try
        {
            string[] parts = delimiter.Length == 1 ? text.Split(delimiter) : Regex.Split(text, delimiter, RegexOptions.ExplicitCapture);
            return parts.Where(static part => part.Length > 0);
        }
        catch (ArgumentException problem)
        {
            throw new UsageException($"argument --payload-delimiter: {problem.Message}");
        }
    }

    private static ReadOnlyMemory<byte> Digits(long number) => Encoding.UTF8.GetBytes($"{number}");
}
