namespace KafkaCompatBroker.Schemas.Values;

/// <summary>Shortens names and values for messages, because a single name may be as long as the whole schema.</summary>
internal static class Excerpt
{
    private const int ListedMax = 10;

    public static string Of(string text, int lengthMax = 100)
    {
        if (text.Length <= lengthMax) return text;
        return $"{text.AsSpan(0, char.IsHighSurrogate(text[lengthMax - 1]) ? lengthMax - 1 : lengthMax)}...";
    }

    public static string OfList(IEnumerable<string> names) =>
        string.Join(", ", names.Take(ListedMax + 1).Select(static (name, index) => index < ListedMax ? Of(name) : "..."));
}
