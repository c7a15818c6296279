using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>Properties from a file and from <c>key=value</c> arguments, exactly as they are written.</summary>
internal static class PropertyArguments
{
    public static Dictionary<string, string> Read(string? file, params IEnumerable<string> pairs) =>
        Merge(string.IsNullOrEmpty(file) ? [] : JavaProperties.ReadFile(file), pairs);

    /// <summary>The pairs override the properties; a key alone has an empty value.</summary>
    public static Dictionary<string, string> Merge(IEnumerable<KeyValuePair<string, string>> properties, IEnumerable<string> pairs)
    {
        Dictionary<string, string> merged = new(properties);
        foreach (string[] parts in pairs.Select(static pair => pair.Split('=', 2))) merged[parts[0]] = parts.ElementAtOrDefault(1) ?? "";
        return merged;
    }
}
