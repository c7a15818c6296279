using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>The NAME=VALUE of cluster config and nodes restart --set.</summary>
internal static class PropertyAssignments
{
    public static Dictionary<string, string> Parse(IEnumerable<string> words)
    {
        Dictionary<string, string> values = [];
        foreach (string word in words)
        {
            if (word.Split('=', 2) is not [{ Length: > 0 } name, var value]) throw new ToolFailure($"Expected NAME=VALUE, not: {word}");
            RequireKnown(name);
            if (values.Keys.FirstOrDefault(other => NodeConfiguration.MainName(other) == NodeConfiguration.MainName(name)) is { } same)
            {
                throw new ToolFailure($"{same} and {name} set the same. Give one of them.");
            }

            values[name] = ConfigText.Trim(value);
        }

        return BrokerConfigRules.CheckStatic(values) is [var problem, ..] ? throw new ToolFailure(problem) : values;
    }

    public static void RequireKnown(string name)
    {
        if (PropertyCatalog.Contains(name)) return;
        string? meant = PropertyCatalog.Nearest(name);
        throw new ToolFailure($"A node has no property {name}.{(meant is null ? "" : $" Did you mean {meant}?")}");
    }
}
