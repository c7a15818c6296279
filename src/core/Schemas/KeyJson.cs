using System.Globalization;
using System.Text.Json;

namespace KafkaCompatBroker.Schemas;

/// <summary>
/// Compares a key that a person has written as JSON with a decoded one. Tools spell the same key in several ways: with or without the
/// wrapper of a union, with names in camel case, and with a number as a string.
/// </summary>
internal static class KeyJson
{
    /// <summary>Whether both have the same fields, with the same values.</summary>
    public static bool AreSame(JsonElement given, JsonElement stored) => (given.ValueKind, stored.ValueKind) switch
    {
        (JsonValueKind.Object, JsonValueKind.Object) => Shared(given, stored) is var shared && shared.Length == given.GetPropertyCount()
            && shared.Length == stored.GetPropertyCount() && Array.TrueForAll(shared, static pair => AreSame(pair.Given, pair.Stored)),
        (JsonValueKind.Object, _) => given.GetPropertyCount() == 1 && AreSame(First(given).Value, stored),
        (JsonValueKind.Array, JsonValueKind.Array) => given.GetArrayLength() == stored.GetArrayLength()
            && given.EnumerateArray().Zip(stored.EnumerateArray()).All(static pair => AreSame(pair.First, pair.Second)),
        (JsonValueKind.Number, JsonValueKind.String) or (JsonValueKind.String, JsonValueKind.Number) => TextOf(given) == TextOf(stored),
        _ => JsonElement.DeepEquals(given, stored),
    };

    /// <summary>Whether one field is the same, and none is certainly different. A later version of a schema may have more fields.</summary>
    public static bool AreAlike(JsonElement given, JsonElement stored) => Compare(given, stored) == true;

    /// <summary>The strings and numbers, as text.</summary>
    public static IEnumerable<string> LeavesOf(JsonElement? found) => found is not { } json ? [] : json.ValueKind switch
    {
        JsonValueKind.Object => json.EnumerateObject().SelectMany(static member => LeavesOf(member.Value)),
        JsonValueKind.Array => json.EnumerateArray().SelectMany(static item => LeavesOf(item)),
        _ => [TextOf(json)],
    };

    /// <summary>The text of the only string or number, and the names of the fields around it; null if there is more.</summary>
    public static (string Path, string Text)? OnlyLeafOf(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.String or JsonValueKind.Number => ("", TextOf(json)),
        JsonValueKind.Object when json.GetPropertyCount() == 1 && OnlyLeafOf(First(json).Value) is (string path, string text) =>
            ($".{First(json).Name}{path}", text),
        _ => null,
    };

    /// <summary>Null if it cannot be told, as between a date and a number of days.</summary>
    private static bool? Compare(JsonElement given, JsonElement stored)
    {
        if (AreSame(given, stored)) return true;
        if (given.ValueKind != JsonValueKind.Object)
        {
            return IsNumber(given) != IsNumber(stored) && stored.ValueKind is JsonValueKind.String or JsonValueKind.Number ? null : false;
        }

        if (stored.ValueKind != JsonValueKind.Object) return given.GetPropertyCount() == 1 ? Compare(First(given).Value, stored) : false;
        bool?[] fields = Array.ConvertAll(Shared(given, stored), static pair => Compare(pair.Given, pair.Stored));
        if (fields is not []) return fields.Contains(false) ? false : fields.Contains(true) ? true : null;

        // It may be a wrapper that only one of them has, or all names may be mistyped.
        return given.GetPropertyCount() == 1 ? Compare(First(given).Value, stored) == true
            : given.GetPropertyCount() > 1 && !LeavesOf(given).Except(LeavesOf(stored)).Any();
    }

    private static bool IsNumber(JsonElement json) => double.TryParse(TextOf(json), CultureInfo.InvariantCulture, out _);

    private static (JsonElement Given, JsonElement Stored)[] Shared(JsonElement given, JsonElement stored) =>
    [
        .. from member in given.EnumerateObject()
           let found = stored.TryGetProperty(member.Name, out JsonElement exact) ? exact
               : stored.EnumerateObject().FirstOrDefault(other => InCamelCase(other.Name) == member.Name).Value
           where found.ValueKind != JsonValueKind.Undefined
           select (member.Value, found),
    ];

    private static string InCamelCase(string name) => string.Concat(
        name.Split('_').Select(static (word, at) => at == 0 || word == "" ? word : $"{char.ToUpperInvariant(word[0])}{word[1..]}"));

    private static JsonProperty First(JsonElement json) => json.EnumerateObject().First();

    public static string TextOf(JsonElement leaf)
    {
        try
        {
            return leaf.ValueKind == JsonValueKind.String ? leaf.GetString()! : leaf.GetRawText();
        }
        catch (InvalidOperationException)
        {
            // Half a surrogate pair is equal to no text.
            return "";
        }
    }
}
