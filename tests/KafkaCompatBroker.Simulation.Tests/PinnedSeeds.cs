using System.Globalization;
using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>
/// The seed that has last caught each seeded bug, which saves the search for it. A change of the product may redraw that history, and then
/// all seeds are searched again. With PIN_SEEDS=1 the result replaces the line in pinned-seeds.txt. Otherwise the bug is added to the file
/// that OUTDATED_SEEDS names, for the summary of tests/run.
/// </summary>
internal static class PinnedSeeds
{
    private static readonly string FilePath =
        Path.Combine(MutatedProduct.RepositoryRoot, "tests", typeof(PinnedSeeds).Namespace!, "pinned-seeds.txt");

    private static readonly Dictionary<string, ulong> Seeds = File.ReadLines(FilePath).Select(static line => line.Split(' '))
        .ToDictionary(static fields => fields[0], static fields => ulong.Parse(fields[1], CultureInfo.InvariantCulture));

    /// <summary>A violation that a mutant causes with a seed below <paramref name="end"/>; null if there is none.</summary>
    public static string? FindViolation(string mutant, Type simulator, ulong end) =>
        FindViolation(mutant, (first, next) => MutatedProduct.FirstViolation(mutant, simulator, first, next), end);

    /// <param name="search">Gives the first violation from one seed to before another.</param>
    public static string? FindViolation(string mutant, Func<ulong, ulong, string?> search, ulong end)
    {
        ulong pinned;
        lock (Seeds) pinned = Seeds.GetValueOrDefault(mutant);
        if (search(pinned, pinned + 1) is { } known) return known;
        if (search(0, end) is not { } violation) return null;

        lock (Seeds)
        {
            if (Environment.GetEnvironmentVariable("PIN_SEEDS") != "1")
            {
                if (Environment.GetEnvironmentVariable("OUTDATED_SEEDS") is { } list) File.AppendAllLines(list, [mutant]);
                return violation;
            }

            Seeds[mutant] = ulong.Parse(Regex.Match(violation, @"\d+").Value, CultureInfo.InvariantCulture);
            File.WriteAllLines(FilePath, Seeds.Select(static pin => $"{pin.Key} {pin.Value}").Order(StringComparer.Ordinal));
        }

        return violation;
    }
}
