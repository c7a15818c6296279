using System.Collections;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Host.Configuration;
using KafkaCompatBroker.Security.Listeners;

namespace KafkaCompatBroker.Host;

/// <summary>Reads a node's properties and opens its stores as a start would, and says what is wrong. Nothing is bound or written.</summary>
internal static class CheckRun
{
    /// <returns>Whether the node could start.</returns>
    public static bool Run(HostOptions options, IDictionary environment, TextWriter output)
    {
        BrokerConfig config = BrokerConfig.From(NodeProperties.Load(options.PropertiesFile, options.Overrides, environment));
        List<string> refused = [];
        NodeProtection protection = new(config, static () => MetadataImage.Empty, TimeProvider.System, refused.Add);
        string[] problems = [.. protection.FindProblems(), .. refused];
        foreach (string problem in problems) output.WriteLine(problem);
        foreach (string open in protection.FindOpen()) output.WriteLine($"Note: whoever reaches {open} need not say who he is.");
        if (problems.Length == 0) output.WriteLine("The node can start with these properties.");
        return problems.Length == 0;
    }
}
