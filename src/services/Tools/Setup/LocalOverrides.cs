using System.Globalization;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>What --override of a <see cref="LocalCluster"/> means for each of its nodes, which share the machine's ports.</summary>
internal sealed partial class LocalOverrides
{
    private readonly Dictionary<string, string> _given = [];

    /// <exception cref="UsageException">One is no property, or cannot be the same on all nodes.</exception>
    public LocalOverrides(GivenOptions given, Option option)
    {
        foreach (string text in given.Values(option.Name))
        {
            if (text.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var value] || !Name().IsMatch(name))
            {
                throw given.Refuse($"--{option.Name} '{ShellText.OneLine(text)}' is not property=value");
            }

            _given[name] = !PropertyCatalog.DefinitionOf(name).IsOfOneNode ? value : throw new ToolFailure(
                $"--{option.Name} {name}: cluster local cannot give all nodes one value. Stop them, and edit each node's properties file.");
        }
    }

    /// <summary>Node 1 gets the ports that were given, and each further node the next ones.</summary>
    public Dictionary<string, string> Of(int id) => _given.ToDictionary(
        static pair => pair.Key,
        pair => PropertyCatalog.DefinitionOf(pair.Key).Scope == PropertyScope.Address ? Shift(pair.Value, id - 1) : pair.Value);

    private static string Shift(string addresses, int steps)
    {
        int distance = steps * Port().Count(addresses);
        return Port().Replace(addresses, port => $"{int.Parse(port.Value, CultureInfo.InvariantCulture) + distance}");
    }

    // Port 0 stays: the system chooses one for each node.
    [GeneratedRegex(@"(?<=:)[1-9][0-9]{0,4}(?=/?\s*(,|$))")]
    private static partial Regex Port();

    // Other characters would end the name in a properties file, or make a comment of the line.
    [GeneratedRegex(@"^[^\s:#!]+$")]
    private static partial Regex Name();
}
