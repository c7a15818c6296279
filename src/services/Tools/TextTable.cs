using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools;

/// <summary>A column of a table.</summary>
/// <param name="Head">The first line.</param>
/// <param name="Width">The minimum width; 0 for a last column that is not padded.</param>
/// <param name="Grows">Whether a longer value makes the whole column wider. On a terminal it always does.</param>
/// <param name="IsShown">False leaves its cells out.</param>
internal readonly record struct Column(string Head, int Width, bool Grows = false, bool IsShown = true)
{
    /// <summary>The usual column for names.</summary>
    public static Column Names(string head) => new(head, 15, Grows: true);
}

/// <summary>Rows of text in columns, as Apache Kafka's tools lay them out: scripts cut them at blanks or tabs.</summary>
internal sealed class TextTable(params Column[] columns)
{
    /// <summary>The cell for an unknown value.</summary>
    public const string Unknown = "-";

    private readonly int[] _shown = [.. Enumerable.Range(0, columns.Length).Where(i => columns[i].IsShown)];
    private readonly List<string[]> _rows = [];

    public static string Cell(long? number) => number is null ? Unknown : $"{number}";

    /// <summary>For numbers that the protocol sets to -1 when they are unknown.</summary>
    public static string CellUnlessNegative(long? number) => Cell(number < 0 ? null : number);

    /// <summary>A cell for each column, shown or not.</summary>
    public void Add(params string[] cells) => _rows.Add(cells);

    /// <summary>With a blank between columns.</summary>
    public void Write(ToolContext context, string lineEnd = "")
    {
        foreach (string line in Lines(context, ' ', i => Width(context, i))) context.Out.WriteLine(line + lineEnd);
    }

    /// <summary>With an empty line before each row.</summary>
    public void WriteSpaced(ToolContext context)
    {
        foreach (string line in Lines(context, ' ', i => Width(context, i))) context.Out.WriteLine($"\n{line}");
    }

    public void WriteAfterEmptyLine(ToolContext context, string lineEnd = "")
    {
        context.Out.WriteLine();
        Write(context, lineEnd);
    }

    /// <summary>Padded, with a tab behind each cell.</summary>
    public void WriteWithTabs(ToolContext context)
    {
        foreach (string line in Lines(context, '\t', i => Widest(i, columns[i].Head.Length))) context.Out.WriteLine($"{line}\t");
    }

    private IEnumerable<string> Lines(ToolContext context, char between, Func<int, int> width)
    {
        int[] widths = columns.ToArray((_, i) => width(i));
        return _rows.Prepend(columns.ToArray(static column => column.Head))
            .Select(row => string.Join(between, _shown.Select(i => context.Printable(row[i]).PadRight(widths[i]))));
    }

    private int Width(ToolContext context, int i) =>
        context.IsTerminal && i != _shown[^1] ? Widest(i, Math.Max(columns[i].Width, columns[i].Head.Length))
        : columns[i].Grows ? Widest(i, columns[i].Width)
        : columns[i].Width;

    private int Widest(int column, int least) => _rows.Aggregate(least, (widest, row) => Math.Max(widest, row[column].Length));
}
