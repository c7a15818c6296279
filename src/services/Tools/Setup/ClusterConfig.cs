using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>kafka-broker cluster config: shows the cluster's properties, or changes them.</summary>
internal sealed class ClusterConfig(ToolContext context, GivenOptions given, ClusterClient client, BrokerProperties brokers)
{
    // The controller responds before the brokers know the value.
    private const int SpreadMsMax = 10_000;

    private static readonly Option AsJson = new("json", null, "Shows the properties as one JSON object.");

    public static GroupCommand Command { get; } = new(
        "config [NAME=VALUE...]", "shows the cluster's properties, or only NAME. With a value, it changes one for all brokers",
        [
            BalanceClient.Server, Option.Config, AsJson, RecoveryPlan.Yes with { Help = "Shortens a retention without asking." },
            RecoveryPlan.DryRun,
        ],
        Run);

    private static void Run(ToolContext context, string[] words, GivenOptions given)
    {
        bool isChange = words.Any(static word => word.Contains('=', StringComparison.Ordinal));
        if (isChange && given.Has(AsJson.Name)) throw given.Refuse("--json only shows properties. Leave it out to change one");
        Dictionary<string, string> values = isChange ? PropertyAssignments.Parse(words) : [];
        foreach (string name in isChange ? [] : words) PropertyAssignments.RequireKnown(name);
        if (values.Keys.FirstOrDefault(static name => PropertyCatalog.DefinitionOf(name).Scope == PropertyScope.Identity) is { } own)
        {
            throw new ToolFailure($"{own} belongs to one machine. " + (own is "node.id" or "broker.id" ? "A node cannot change its id."
                : $"Run kafka-broker nodes restart --set {own}=VALUE there."));
        }

        using ClusterClient client = new(ClusterConnection.Choose(context, given).Settings(context));
        BrokerProperties brokers = new(client);
        if (isChange) new ClusterConfig(context, given, client, brokers).Change(values);
        else if (given.Has(AsJson.Name)) new PropertyListing(context, brokers, words).PrintJson();
        else new PropertyListing(context, brokers, words).PrintText();
    }

    private static string Text(IEnumerable<KeyValuePair<string, string>> values, string option = "") =>
        string.Join(' ', values.Select(each => option + ShellText.Assignment(each.Key, each.Value)));

    private void Change(Dictionary<string, string> values)
    {
        // Only the name in milliseconds is dynamic.
        Dictionary<string, string> dynamic = values.Where(static each => PropertyCatalog.IsDynamic(each.Key)).ToDictionary(
            static each => NodeConfiguration.MainName(each.Key),
            static each => NodeConfiguration.SynonymsOf(each.Key).First(synonym => synonym.Name == each.Key).Convert(each.Value));
        if (dynamic.Count > 0) Store(dynamic);
        if (values.Where(static each => !PropertyCatalog.IsDynamic(each.Key)).ToDictionary() is { Count: > 0 } rest) PrintLoop(rest);
    }

    private void Store(Dictionary<string, string> values)
    {
        var request = ConfigRequests.Alter(ConfigResourceType.Broker, "", values.Select(static each => (each.Key, (string?)each.Value)));
        request.ValidateOnly = true;
        client.Call("incrementalAlterConfigs", request, ResponseErrors.First);
        request.ValidateOnly = false;
        string[] losses = new RetentionChange(client, brokers, values).Describe();
        foreach (string loss in losses) context.Say(ShellText.OneLine(loss));
        if (losses is [] && !given.Has(RecoveryPlan.DryRun.Name))
        {
            Alter();
        }
        else
        {
            RecoveryPlan plan = new(context, given);
            plan.Add($"store {Text(values)} as the dynamic default of all brokers", Alter);
            plan.Run();
        }

        foreach (string name in values.Keys) ReportOverrides(name);

        void Alter()
        {
            client.Call("incrementalAlterConfigs", request, ResponseErrors.First);
            context.Poll(() => brokers.ByNode.Keys.All(id => Knows(id, values)), SpreadMsMax);
            context.Say($"Stored as the dynamic default of all brokers: {Text(values)}");
        }
    }

    private bool Knows(int id, Dictionary<string, string> values)
    {
        bool knows = true;
        client.Attempt(() => knows = client.BrokerIfReachable(id) is not { } server
            || BrokerProperties.Describe(server, "").Settings is var stored
                && values.All(each => stored.Any(setting => setting.Name == each.Key && (setting.Value ?? each.Value) == each.Value)));
        return knows;
    }

    private void ReportOverrides(string name)
    {
        foreach ((int id, NodeConfiguration broker) in brokers.ByNode.Where(each => each.Value.Find(name).Source == PropertySource.Broker))
        {
            context.Say($"Warning: broker {id} overrides it with its own {name}={ShellText.OneLine(broker.ValueOf(name) ?? "")}. To remove "
                + $"that: kafka-configs.sh --alter --entity-type brokers --entity-name {id} --delete-config {ShellText.Quote(name)}");
        }

        if (brokers.Down is []) return;
        context.Say($"Not checked: whether a broker that is down has its own {name}. Down: {string.Join(", ", brokers.Down)}.");
    }

    private void PrintLoop(Dictionary<string, string> values)
    {
        string command = $"sudo kafka-broker nodes restart {Text(values, "--set ")}";
        if (brokers.Hosts.Length == 1) command += $" --{NodeRestart.Unavoidable.Name}";

        // The command passes two shells, this machine's and the node's.
        string remote = !command.Contains('\'', StringComparison.Ordinal) ? command
            : command.AsSpan().ContainsAny("\"$`\\!") ? ShellText.Quote(command) : $"\"{command}\"";
        context.Say($"Not changed yet, because only the nodes' files can set them: {string.Join(", ", values.Keys)}. This loop edits each "
            + "file and restarts the nodes one after the other:");
        context.Say($"for h in {string.Join(' ', brokers.Hosts.Select(ShellText.Quote))}; do ssh $h {remote} || break; done");
        if (brokers.Partial is []) return;
        context.Say("That needs release 0.6.0. On an earlier one or on Apache Kafka, edit server.properties and restart the node.");
    }
}
