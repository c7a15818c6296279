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
            int mistakes = EditDistance(typed, name);
            if (mistakes >= fewest) continue;
            best = name;
            fewest = mistakes;
        }

        return best;
    }

    /// <summary>The edit distance: how many characters must be inserted, deleted or replaced.</summary>
    private static int EditDistance(string from, string to)
    {
        int[] row = [.. Enumerable.Range(0, to.Length + 1)];
        for (int i = 1; i <= from.Length; i++)
        {
            int corner = row[0];
            row[0] = i;
            for (int j = 1; j <= to.Length; j++)
            {
                int replaced = corner + (from[i - 1] == to[j - 1] ? 0 : 1);
                corner = row[j];
                row[j] = Math.Min(replaced, Math.Min(row[j], row[j - 1]) + 1);
            }
        }

        return row[to.Length];
    }
}
