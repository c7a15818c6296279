using System.Collections;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Host.Configuration;
using KafkaCompatBroker.Host.Export;
using KafkaCompatBroker.Host.Logging;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Tools;

namespace KafkaCompatBroker.Host;

/// <summary>
/// Reads a node's properties and opens its stores as a start would, and lists in one run everything that is refused or ignored. Nothing is
/// bound, and nothing is written but one object in the remote store of tiered storage, which is deleted again.
/// </summary>
internal static class CheckRun
{
    // Without these the other properties describe another node, and further findings would mislead.
    private static readonly string[] Structural = ["process.roles", "node.id", "listener.security.protocol.map", "listeners"];

    /// <returns>Whether the node could start.</returns>
    public static bool Run(HostOptions options, IDictionary environment, TextWriter output)
    {
        Findings findings = new();
        Dictionary<string, string> properties = NodeProperties.Load(options, environment, findings);
        _ = new InitialTopics(properties, findings);
        _ = LogTimeZone.Find(environment, findings.Warnings);
        findings.Warnings.AddRange([.. IgnoredProperties.Warnings(properties), .. IgnoredProperties.WithoutEffect(properties)]);
        OtlpSettings otlp = new(properties, environment);
        findings.Warnings.AddRange(otlp.Warnings.Distinct());
        if (otlp.Problem is { } problem) findings.Warnings.Add($"Nothing is sent by OTLP: {problem}");
        properties.TryAdd(ObservationConfig.ListenerProperty.Name, NodeRun.DefaultHttpListener);
        IReadOnlyList<string> open = [];
        string? remoteStore = null;
        string? missingDisk = null;
        if (Read(properties, findings.Errors) is { } config)
        {
            if (options.AutoFormat && new DataDirectories(config, properties).QuorumRefusal is { } refusal) findings.Errors.Add(refusal);

            // No error, because the commands that format a new disk run this check first, also those of earlier releases.
            if (options.DefaultLogDirectory is { } directory) missingDisk = new ServedMarker(config, directory).FindRefusal();
            List<string> refused = [];
            NodeProtection protection = new(config, static () => MetadataImage.Empty, TimeProvider.System, refused.Add);
            findings.Errors.AddRange([.. protection.FindProblems(), .. refused]);
            findings.Warnings.AddRange(protection.FindWarnings().Select(warning => warning.TrimEnd('.')));
            findings.Warnings.AddRange(FindUndefinedNames(config, properties));
            findings.Errors.AddRange(FindTakenPorts(config));
            open = protection.FindUnauthenticatedListeners();
            remoteStore = RemoteStores.Check(config, findings);
        }

        List<string> notes = [.. open.Select(static listener => $"clients of {listener} are not authenticated.")];
        if (remoteStore is not null) notes.Add($"the remote store {remoteStore} works.");
        if (missingDisk is not null) notes.Add($"the node does not start yet. {missingDisk}");
        bool canStart = findings.Errors.Count == 0 && missingDisk is null;
        if (options.IsJson) PrintJson(output, findings, notes, canStart);
        else PrintText(output, findings, notes, canStart);
        return findings.Errors.Count == 0;
    }

    private static void PrintText(TextWriter output, Findings findings, List<string> notes, bool canStart)
    {
        foreach (string refusal in findings.Errors.Distinct()) output.WriteLine(refusal);
        foreach (string warning in findings.Warnings) output.WriteLine($"Warning: {warning}{(warning.EndsWith('?') ? "" : ".")}");
        foreach (string note in notes) output.WriteLine($"Note: {note}");
        if (canStart) output.WriteLine("The node can start with these properties.");
    }

    private static void PrintJson(TextWriter output, Findings findings, List<string> notes, bool canStart) => JsonOutput.Write(output, new()
    {
        ["canStart"] = canStart,
        ["errors"] = JsonOutput.List(findings.Errors.Distinct()),
        ["warnings"] = JsonOutput.List(findings.Warnings),
        ["notes"] = JsonOutput.List(notes),
    });

    // The rules for listeners find their clashes with each other.
    private static IEnumerable<string> FindTakenPorts(BrokerConfig config) =>
        from registry in config.Registry.Listeners
        from listener in config.Listeners
        where config.IsBroker && registry.Port != 0 && registry.Port == listener.Port
        where registry.Host == listener.Host || registry.Host is "" or "0.0.0.0" or "::" || listener.Host is "" or "0.0.0.0" or "::"
        select $"{RegistryConfig.ListenersProperty.Name} has the port {registry.Port} of the listener {listener.Name}. Choose another.";

    private static IEnumerable<string> FindUndefinedNames(BrokerConfig config, Dictionary<string, string> properties)
    {
        foreach ((string name, _) in properties.Where(static property => ConfigProviders.IsVariable(property.Value)))
        {
            yield return $"{name} is a variable for which no config provider has a value, so the text of the variable is used";
        }

        // A controller gets the groups of tokens from the brokers.
        if (!config.IsBroker || AclGroupProperties.AreSetIn(properties)) yield break;
        foreach (string group in AclGroupProperties.MembersIn(properties.GetValueOrDefault("super.users", "")).Where(GroupSet.IsGroup))
        {
            yield return $"super.users names {group}, which has no members unless a dynamic list gives it some. "
                + $"Set {AclGroupProperties.Claim} or {AclGroupProperties.ListPrefix}NAME";
        }
    }

    /// <summary>Drops each rejected property and continues without it; null if an error cannot be bypassed that way.</summary>
    private static BrokerConfig? Read(Dictionary<string, string> properties, List<string> refusals)
    {
        bool isUsable = true;
        foreach ((string name, string value) in properties.OrderBy(pair => pair.Key, StringComparer.Ordinal).ToArray())
        {
            Dictionary<string, string> alone = new() { [name] = value };
            if ((BrokerConfigRules.CheckStatic(alone) is [var bad] ? bad : SecurityPluginClasses.Find(alone)) is not { } refusal) continue;
            refusals.Add(refusal);
            properties.Remove(name);
            isUsable &= !Structural.Contains(name);
        }

        while (isUsable)
        {
            try
            {
                return BrokerConfig.From(properties);
            }
            catch (BrokerConfigException cause)
            {
                refusals.Add(cause.Message);
                isUsable = cause.Message.Split('=', ':')[0] is var name && !Structural.Contains(name)
                    && !name.StartsWith("controller.", StringComparison.Ordinal) && properties.Remove(name);
            }
        }

        return null;
    }
}
