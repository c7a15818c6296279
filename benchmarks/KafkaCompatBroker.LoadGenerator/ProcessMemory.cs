using System.Globalization;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>The memory of another process, as the kernel counts it.</summary>
internal static class ProcessMemory
{
    public static double ResidentKib(int pid) => Sum(File.ReadLines($"/proc/{pid}/smaps_rollup"), "Rss:");

    public static double AnonymousKib(int pid) => Sum(File.ReadLines($"/proc/{pid}/smaps_rollup"), "Anonymous:");

    /// <summary>Resident without the executable, whose pages come and go with work, not with what is held: for differences.</summary>
    public static double DataKib(int pid) => Sum(MappingsOfData(pid), "Rss:");

    private static IEnumerable<string> MappingsOfData(int pid)
    {
        string executable = new FileInfo($"/proc/{pid}/exe").LinkTarget!;
        bool isData = false;
        foreach (string line in File.ReadLines($"/proc/{pid}/smaps"))
        {
            // A mapping begins with its address, each of its fields with a capital.
            if (char.IsAsciiHexDigitLower(line[0])) isData = !line.EndsWith(executable, StringComparison.Ordinal);
            else if (isData) yield return line;
        }
    }

    private static double Sum(IEnumerable<string> lines, string field) => lines
        .Where(line => line.StartsWith(field, StringComparison.Ordinal))
        .Sum(line => double.Parse(line[field.Length..^"kB".Length], CultureInfo.InvariantCulture));
}
