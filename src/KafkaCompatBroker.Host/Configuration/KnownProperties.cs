using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Node;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>The properties of a node, and those that only the executable reads; any other name gets a warning.</summary>
internal static class KnownProperties
{
    // A property that an embedded node obeys too belongs in NodePropertyNames, or the package reports it as unknown.
    public static bool Contains(string name) =>
        NodePropertyNames.Contains(name) || name is InitialTopics.Property or InitialTopics.SeparatorProperty;

    /// <summary>The end of the warning about an unknown name; empty when no property is similar.</summary>
    public static string Hint(string name) =>
        (NodePropertyNames.Nearest(name) ?? Spelling.Nearest(name, [InitialTopics.Property, InitialTopics.SeparatorProperty])) is { } near
            ? $"; did you mean '{near}'?" : "";
}
