using System.Collections;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Host.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Node;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Tools;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Host;

/// <summary>
/// Runs the two phases in which a start reads its configuration, <see cref="NodeSetup"/> and <see cref="StartCheck"/>, and lists in one run
/// everything that is refused or ignored. Nothing is bound or locked, and nothing is written but one object in the remote store of tiered
/// storage, which is deleted again.
/// </summary>
internal static class CheckRun
{
    /// <param name="findUpgradeSteps">Asks the running node and its cluster.</param>
    /// <returns>Whether the node could start.</returns>
    public static bool Run(
        HostOptions options, IDictionary environment, TextWriter output, Func<BrokerConfig, UpgradeAdvice>? findUpgradeSteps = null)
    {
        NodeSetup setup = new(options, environment);
        Findings findings = setup.Findings;
        findings.Warnings.AddRange(IgnoredProperties.WithoutEffect(setup.Properties));
        List<string> notes = [];
        if (setup.Config is { } config)
        {
            if (options.AutoFormat && setup.Directories.QuorumRefusal is { } refusal) findings.Errors.Add(refusal);
            List<string> refused = [];
            NodeProtection protection =
                new(config, static () => MetadataImage.Empty, TimeProvider.System, new(TimeProvider.System), refused.Add);
            findings.Errors.AddRange([.. new StartCheck(config, protection).FindProblems(), .. protection.FindLaterFailures(), .. refused]);
            findings.Warnings.AddRange(protection.FindWarnings().Select(warning => warning.TrimEnd('.')));
            findings.Warnings.AddRange(FindUndefinedNames(config, setup.Properties));
            notes.AddRange(protection.FindUnauthenticatedListeners().Select(static open => $"clients of {open} are not authenticated."));
            if (!options.SkipsRemoteStore && RemoteStores.Check(config, findings) is { } url) notes.Add($"the remote store {url} works.");
        }

        if (setup.DiskRefusal is { } disk && !findings.Errors.Contains(disk))
        {
            // No error for a service, because the commands that format its disk run this check first, also those of earlier releases.
            // nodes restart and nodes start refuse when they find this note.
            if (setup.Served is null) findings.Errors.Add(disk);
            else notes.Add($"the node does not start yet. {disk}");
        }

        bool canStart = findings.Errors.Count == 0 && setup.DiskRefusal is null;
        UpgradeAdvice upgrade = (canStart ? findUpgradeSteps?.Invoke(setup.Config!) : null) ?? new([], []);
        upgrade.Notes.InsertRange(0, notes);
        if (options.IsJson) PrintJson(output, setup, upgrade, canStart);
        else PrintText(output, findings, upgrade, canStart);
        return findings.Errors.Count == 0;
    }

    private static void PrintText(TextWriter output, Findings findings, UpgradeAdvice advice, bool canStart)
    {
        foreach (string refusal in findings.Errors.Distinct()) output.WriteLine(refusal);
        foreach (string warning in findings.Warnings.Distinct())
        {
            output.WriteLine($"Warning: {warning}{(warning.EndsWith('?') ? "" : ".")}");
        }

        UpgradeCheck.Print(output, advice);
        if (canStart) output.WriteLine("The node can start with these properties.");
    }

    private static void PrintJson(TextWriter output, NodeSetup setup, UpgradeAdvice advice, bool canStart) => JsonOutput.Write(output, new()
    {
        ["canStart"] = canStart,
        ["errors"] = JsonOutput.List(setup.Findings.Errors.Distinct()),
        ["warnings"] = JsonOutput.List(setup.Findings.Warnings.Distinct()),
        ["notes"] = JsonOutput.List(advice.Notes),
        ["upgradeSteps"] = JsonOutput.List(advice.Steps),
        ["offlineDirectories"] = JsonOutput.List(
            setup.Unreadable, static each => new JsonObject { ["path"] = each.Path, ["problem"] = each.Problem }),
    });

    private static IEnumerable<string> FindUndefinedNames(BrokerConfig config, Dictionary<string, string> properties)
    {
        foreach ((string name, _) in properties.Where(static property => ConfigProviders.IsVariable(property.Value)))
        {
            yield return $"{name} is a variable for which no config provider has a value, so the text of the variable is used";
        }

        // A controller gets the groups of tokens from the brokers.
        if (!config.IsBroker || AclGroupProperties.AreSetIn(properties)) yield break;
        foreach (string group in StaticSecurity.SuperUsersIn(properties).Where(GroupSet.IsGroup))
        {
            yield return $"super.users names {group}, which has no members unless a dynamic list gives it some. "
                + $"Set {AclGroupProperties.Claim} or {AclGroupProperties.ListPrefix}NAME";
        }
    }
}
