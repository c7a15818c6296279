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
            BalanceClient.Server, Option.Config, AsJson,
            RecoveryPlan.Yes with { Help = "Does not ask if the change can delete records or weakens durability." }, RecoveryPlan.DryRun,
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
                : "Change it in that node's properties, and restart the node. "
                    + $"With the systemd service, run kafka-broker nodes restart --set {own}=VALUE there."));
        }

        ClusterConnection connection = ClusterConnection.Choose(context, given);
        using ClusterClient client = new(connection.Settings(context));
        BrokerProperties brokers = new(client);
        if (isChange)
        {
            new ClusterConfig(context, given, client, brokers).Change(values, isOwnNode: connection.Node is not null);
            return;
        }

        PropertyListing listing = new(context, brokers, words);
        if (listing.Shows(DefaultReplication.Property)) brokers.AddAutomaticFactor(client);
        if (given.Has(AsJson.Name)) listing.PrintJson();
        else listing.PrintText();
    }

    private void Change(Dictionary<string, string> values, bool isOwnNode)
    {
        // Only the name in milliseconds is dynamic.
        Dictionary<string, string> dynamic = values.Where(static each => PropertyCatalog.IsDynamic(each.Key)).ToDictionary(
            static each => NodeConfiguration.MainName(each.Key),
            static each => NodeConfiguration.SynonymsOf(each.Key).First(synonym => synonym.Name == each.Key).Convert(each.Value));
        if (dynamic.Count > 0) Store(dynamic);
        Dictionary<string, string> rest = values.Where(static each => !PropertyCatalog.IsDynamic(each.Key)).ToDictionary();
        Dictionary<string, string> present = rest.Where(each => IsInForce(each.Key, each.Value)).ToDictionary();
        if (present.Count > 0) context.Say($"All brokers already have these values: {string.Join(", ", present.Keys)}.");
        if (present.Count < rest.Count) Advise(rest.Except(present).ToDictionary(), isOwnNode);
    }

    private bool IsInForce(string name, string value)
    {
        string? wanted = new NodeConfiguration([new(name, value, PropertySource.File)]).ValueOf(name);
        return brokers.Down is [] && wanted is not null && brokers.ByNode.Values.All(broker => broker.ValueOf(name) == wanted);
    }

    private void Store(Dictionary<string, string> values)
    {
        Dictionary<string, string?> changes = values.ToDictionary(static each => each.Key, static each => (string?)each.Value);
        var request = ConfigRequests.Alter(ConfigResourceType.Broker, "", changes.Select(static each => (each.Key, each.Value)));
        request.ValidateOnly = true;
        client.Call("incrementalAlterConfigs", request, ResponseErrors.First);
        request.ValidateOnly = false;
        string[] losses = new RiskReport(client, changes).OfBrokers(brokers);
        foreach (string loss in losses) context.Say(ShellText.OneLine(loss));
        if (losses is [] && !given.Has(RecoveryPlan.DryRun.Name))
        {
            Alter();
        }
        else
        {
            RecoveryPlan plan = new(context, given);
            plan.Add($"store {ShellText.Assignments(values)} as the dynamic default of all brokers", Alter);
            plan.Run();
        }

        foreach (string name in values.Keys) ReportOverrides(name);

        void Alter()
        {
            client.Call("incrementalAlterConfigs", request, ResponseErrors.First);
            context.Poll(() => brokers.ByNode.Keys.All(id => Knows(id, values)), SpreadMsMax);
            context.Say($"Stored as the dynamic default of all brokers: {ShellText.Assignments(values)}");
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

    private void Advise(Dictionary<string, string> values, bool isOwnNode)
    {
        string advice = brokers.ByNode.Values.All(LocalCluster.HasNode) ? RestartAdvice.ForLocalCluster(values)
            : RestartAdvice.ForMachines(values, brokers.Hosts, isOwnNode);
        context.HasLeftWorkUndone = true;
        context.Say($"Not changed yet, because only the nodes' files can set them: {string.Join(", ", values.Keys)}. {advice}");
        if (brokers.Down is not [])
        {
            context.Say($"Not checked: the values of the brokers that are down, which are {string.Join(", ", brokers.Down)}.");
        }

        if (brokers.Partial is []) return;
        context.Say("On Apache Kafka, edit server.properties and restart the node.");
    }
}
