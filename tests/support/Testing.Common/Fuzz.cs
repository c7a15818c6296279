using System.Globalization;
using System.Text;

namespace KafkaCompatBroker.Testing;

/// <summary>
/// Gives a parser damaged copies of valid input. Each seed makes one input, so a failure is repeated by its seed. A test run uses few
/// seeds; <c>tests/fuzz FIRST LAST</c> sets the variable FUZZ_SEEDS and runs every test whose name contains "Fuzz" with that range.
/// </summary>
public static class Fuzz
{
    private const int QuickSeeds = 2_000;

    // Inputs have a few kilobytes. A parser that allocates this much has trusted a length field.
    private const long AllocatedBytesMax = 32 * 1024 * 1024;

    private static readonly byte[][] Fragments =
    [
        .. "\\\"'/*$()[]{}=;,.:@#%&?+-|^ \t\r\n\0\u00019\u00e9".Select(static letter => Encoding.UTF8.GetBytes([letter])),
        .. ((string[])["\r\n", "${", "\\u", "\\ud800", "1e999", "-1", "99999999999999999999", "null"]).Select(Encoding.UTF8.GetBytes),
        [0x80], [0xFF], [0x7F, 0xFF, 0xFF, 0xFF], [0xFF, 0xFF, 0xFF, 0xFF], [0, 0, 0, 0],
    ];

    /// <summary>Fails if the parser throws or allocates without bounds, rejects a sample, or accepts every damaged input.</summary>
    /// <param name="samples">Valid inputs.</param>
    /// <param name="accepts">Runs the parser; false when it rejects the input in the way that it documents.</param>
    /// <param name="quickSeeds">How many seeds run when FUZZ_SEEDS is not set.</param>
    public static void Bytes(IReadOnlyList<byte[]> samples, Func<byte[], bool> accepts, int quickSeeds = QuickSeeds)
    {
        if (!samples.All(sample => accepts([.. sample]))) throw new InvalidOperationException("The parser rejects a valid sample.");
        string[]? range = Environment.GetEnvironmentVariable("FUZZ_SEEDS")?.Split('-');
        (int first, int last) = range is null
            ? (1, quickSeeds) : (int.Parse(range[0], CultureInfo.InvariantCulture), int.Parse(range[^1], CultureInfo.InvariantCulture));
        bool hasRejected = false;
        for (int seed = first; seed <= last; seed++) hasRejected |= !Run(seed, samples, accepts);
        if (range is null && !hasRejected) throw new InvalidOperationException("The parser accepts every damaged input.");
    }

    /// <inheritdoc cref="Bytes"/>
    public static void Text(IReadOnlyList<string> samples, Func<string, bool> accepts, int quickSeeds = QuickSeeds) =>
        Bytes([.. samples.Select(Encoding.UTF8.GetBytes)], input => accepts(Encoding.UTF8.GetString(input)), quickSeeds);

    /// <summary>Runs a parser that rejects input by one type of exception.</summary>
    public static bool RunsWithout<TRejection>(Action parse)
        where TRejection : Exception
    {
        try
        {
            parse();
            return true;
        }
        catch (TRejection)
        {
            return false;
        }
    }

    private static bool Run(int seed, IReadOnlyList<byte[]> samples, Func<byte[], bool> accepts)
    {
        Random random = new(seed);
        byte[] input = samples[random.Next(samples.Count)];
        for (int changes = random.Next(1, 4); changes > 0; changes--) input = Damage(input, random);
        try
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            bool isAccepted = accepts([.. input]);
            long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            return allocated <= AllocatedBytesMax ? isAccepted : throw new InvalidOperationException($"{allocated} bytes were allocated.");
        }
        catch (Exception cause)
        {
            throw new InvalidOperationException($"Seed {seed} fails. Its input in Base64: {Convert.ToBase64String(input)}", cause);
        }
    }

    private static byte[] Damage(byte[] input, Random random)
    {
        int start = random.Next(input.Length + 1);
        byte[] fragment = Fragments[random.Next(Fragments.Length)];
        byte[] slice = input[start..Math.Min(input.Length, start + random.Next(1, 16))];
        return random.Next(10) switch
        {
            0 => input[..start],
            1 => Replace(slice.Length, []),
            2 => Replace(0, [.. Enumerable.Repeat(slice, random.Next(1, 200)).SelectMany(static copy => copy)]),
            3 => Replace(1, [(byte)random.Next(256)]),
            4 or 5 when slice.Length > 0 => Replace(1, [(byte)(slice[0] ^ (1 << random.Next(8)))]),
            6 or 7 => Replace(fragment.Length, fragment),
            _ => Replace(0, fragment),
        };

        byte[] Replace(int length, byte[] replacement) => [.. input[..start], .. replacement, .. input.Skip(start + length)];
    }
}
