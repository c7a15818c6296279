using System.IO.Enumeration;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>The part of a list that a page shows, as the arguments filter, sort, descending and page ask for it.</summary>
internal sealed class ListPage<T>
{
    private const int RowsMax = 50;

    // Each word is searched for in each item.
    private const int FilterWordsMax = 16;
    private const int PatternLengthMax = 249;

    private readonly int _total;
    private readonly int _page;

    /// <param name="items">The whole list.</param>
    /// <param name="nameOf">What is filtered, and sorted by when no figure is.</param>
    /// <param name="figureOf">The figure of an item in a column; null for columns that have none.</param>
    /// <param name="isPinned">These come first.</param>
    public ListPage(
        Arguments given, IEnumerable<T> items, Func<T, string> nameOf, Func<T, string, double?>? figureOf = null,
        Func<T, bool>? isPinned = null)
    {
        string[] words = (given.TextOrNull("filter") ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words.Length > FilterWordsMax) throw RefusedCallException.Invalid($"filter has more than {FilterWordsMax} words.");
        List<T> matching = [.. words.Length == 0 ? items : items.Where(item => ContainsAll(nameOf(item), words))];
        string column = given.TextOrNull("sort") ?? "name";
        int sign = given.Flag("descending") ? -1 : 1;
        IOrderedEnumerable<T> sorted = matching.OrderBy(item => isPinned?.Invoke(item) != true)
            .ThenBy(item => sign * figureOf?.Invoke(item, column) ?? double.MaxValue);
        sorted = sorted.CreateOrderedEnumerable(nameOf, StringComparer.OrdinalIgnoreCase, descending: sign < 0 && column == "name");
        _total = matching.Count;
        _page = Math.Clamp(given.NumberOrNull<int>("page") ?? 0, 0, Math.Max(0, _total - 1) / RowsMax);
        Rows = [.. sorted.Skip(_page * RowsMax).Take(RowsMax)];
    }

    public List<T> Rows { get; }

    public JsonObject ToJson(Func<T, JsonNode> write) => ToJson(Rows.ToJson(write));

    /// <summary>For rows that each need a request. They run one after the other, because responses may be large.</summary>
    public async Task<JsonObject> ToJsonAsync(Func<T, Task<JsonObject>> write, CancellationToken cancellation)
    {
        List<JsonNode> rows = [];
        foreach (T row in Rows)
        {
            cancellation.ThrowIfCancellationRequested();
            rows.Add(await write(row).WithoutHostPool());
        }

        return ToJson(new JsonArray([.. rows]));
    }

    // A word with * is a pattern for the whole name. The * of an ACL is still found as text.
    private static bool ContainsAll(string name, string[] words) => Array.TrueForAll(words, word =>
        name.Contains(word, StringComparison.OrdinalIgnoreCase)
        || (word.Length is > 1 and <= PatternLengthMax && word.Contains('*') && FileSystemName.MatchesSimpleExpression(word, name)));

    private JsonObject ToJson(JsonArray rows) => new() { ["total"] = _total, ["page"] = _page, ["pageSize"] = RowsMax, ["rows"] = rows };
}
