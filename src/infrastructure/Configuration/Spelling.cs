namespace KafkaCompatBroker.Configuration;

/// <summary>Suggests a correction for a mistyped name.</summary>
public static class Spelling
{
    private const int MistakesMax = 3;

    /// <summary>Returns the most similar name; null when none is similar.</summary>
    public static string? Nearest(string typed, IEnumerable<string> names)
    {
        string? best = null;
        int fewest = Math.Min(MistakesMax, typed.Length / 2) + 1;
        foreach (string name in names)
        {
            if (Math.Abs(typed.Length - name.Length) >= fewest) continue;
            int mistakes = EditDistance(typed.ToUpperInvariant(), name.ToUpperInvariant());
            if (mistakes >= fewest) continue;
            best = name;
            fewest = mistakes;
        }

        return best;
    }

    /// <summary>The end of a message about an unknown name; empty when no name is similar.</summary>
    /// <param name="prefix">What the user types before the name, such as the dashes of an option.</param>
    public static string Hint(string typed, IEnumerable<string> names, string prefix = "") =>
        Nearest(typed, names) is { } nearest ? $"; did you mean {prefix}{nearest}?" : "";

    /// <summary>The edit distance: how many characters must be inserted, deleted, replaced or swapped with their neighbor.</summary>
    private static int EditDistance(string from, string to)
    {
        int[] beforeLast = [];
        int[] last = [.. Enumerable.Range(0, to.Length + 1)];
        for (int i = 1; i <= from.Length; i++)
        {
            int[] row = new int[to.Length + 1];
            row[0] = i;
            for (int j = 1; j <= to.Length; j++)
            {
                row[j] = Math.Min(last[j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1), Math.Min(last[j], row[j - 1]) + 1);
                bool isSwapped = i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1];
                if (isSwapped) row[j] = Math.Min(row[j], beforeLast[j - 2] + 1);
            }

            (beforeLast, last) = (last, row);
        }

        return last[to.Length];
    }
}
