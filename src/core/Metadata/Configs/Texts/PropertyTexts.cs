using System.Collections.Frozen;

namespace KafkaCompatBroker.Metadata.Configs.Texts;

/// <summary>
/// The documentation of each property: what it does, its unit, and what extreme values do. An entry begins with the name and a colon;
/// continuation lines are indented. Parsed on first use.
/// </summary>
internal static class PropertyTexts
{
    private static readonly FrozenDictionary<string, string> ByName =
        Read(ServerTexts.All).Concat(Read(LogsTexts.All)).Concat(Read(GroupsTexts.All)).Concat(Read(SecurityTexts.All))
            .ToFrozenDictionary(static text => text.Name, static text => text.Text, StringComparer.Ordinal);

    /// <summary>The documentation of a property, or of the broker synonym that it inherits from; null when there is none.</summary>
    public static string? Find(ConfigDefinition definition) =>
        ByName.GetValueOrDefault(definition.Name)
        ?? definition.BrokerSynonyms.Select(static synonym => ByName.GetValueOrDefault(synonym.Name)).FirstOrDefault();

    private static IEnumerable<(string Name, string Text)> Read(string texts)
    {
        foreach (string text in texts.ReplaceLineEndings("\n").Replace("\n  ", " ", StringComparison.Ordinal).Split('\n'))
        {
            int colon = text.IndexOf(':', StringComparison.Ordinal);
            yield return (text[..colon], text[(colon + 2)..]);
        }
    }
}
