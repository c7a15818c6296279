using KafkaCompatBroker.Client;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>nodes restart --set: the node's file with other values. It is checked as a copy, so a refusal changes nothing.</summary>
internal sealed class PropertyEdit(ToolContext context, Machine machine, Dictionary<string, string> values)
{
    private readonly byte[] _content =
        PropertiesText.Encode(PropertiesText.With(JavaProperties.ReadText(machine.Unit.PropertiesFile), values));

    /// <summary>Whether the change can delete records or weakens durability. Valid after <see cref="Check"/>.</summary>
    public bool IsRisky { get; private set; }

    /// <returns>As for <see cref="Machine.CheckStart"/>.</returns>
    public (BrokerConfig Node, string? Refusal) Check(string? program)
    {
        string copy = $"{machine.Unit.PropertiesFile}.proposed";
        try
        {
            machine.Write(copy, _content);
            BrokerConfig? current = ReadCurrent();
            (BrokerConfig node, string? refusal) = machine.CheckStart(program, copy, current);
            RequireInForce(node);
            if (current is not null) CompareWith(current, node);
            return (node, refusal);
        }
        finally
        {
            File.Delete(copy);
        }
    }

    public void Apply()
    {
        string file = machine.Unit.PropertiesFile;
        if (File.ReadAllBytes(file).AsSpan().SequenceEqual(_content)) return;
        PrivateFiles.KeepPrevious(context, file);

        // A link stays one.
        machine.Write(File.ResolveLinkTarget(file, returnFinalTarget: true)?.FullName ?? file, _content);
        context.Say($"{file} has the new {string.Join(", ", values.Keys)}.");
    }

    // Null if the file is what has to be corrected.
    private BrokerConfig? ReadCurrent()
    {
        try
        {
            return machine.Unit.ReadConfig(context);
        }
        catch (BrokerConfigException)
        {
            return null;
        }
    }

    private void CompareWith(BrokerConfig current, BrokerConfig next)
    {
        if (values.Keys.Any(static name => name is "log.dirs" or "log.dir")
            && new NodeDisks(current).FindRecordsMissingIn(new(next)) is { } segment)
        {
            throw new ToolFailure(
                $"The new directories leave out records, such as {segment}. Nothing was changed. Move the replicas away first, with "
                + "cordoned.log.dirs and kafka-reassign-partitions.sh. To drop a failed disk, edit the file yourself.");
        }

        Func<string, string?> before = RiskReport.TopicDefaultsOf(FileOf(current.Given));
        Func<string, string?> after = RiskReport.TopicDefaultsOf(FileOf(next.Given));
        foreach (ChangeRisk risk in ChangeRisk.FindForAnyTopic(before, after).DistinctBy(static risk => risk.Property))
        {
            string effect = risk.Deletes ? "keeps less than before, and can delete records" : risk.Effect;
            IsRisky = true;
            context.Say($"Warning: the default {risk.Property}={after(risk.Property)} {effect} of the topics that follow it. "
                + "kafka-broker cluster config with --dry-run names them.");
        }
    }

    private static NodeConfiguration FileOf(IEnumerable<KeyValuePair<string, string>> properties) =>
        new([.. properties.Select(static each => new PropertySetting(each.Key, each.Value, PropertySource.File))]);

    private void RequireInForce(BrokerConfig node)
    {
        NodeConfiguration wanted = FileOf(values);
        NodeConfiguration inForce = new([.. FileOf(node.Given).Settings, .. ReadDynamic(node)]);
        foreach ((string name, string value) in values)
        {
            PropertySetting found = inForce.Find(name);
            bool isProvided = found is { IsDynamic: false } && found.Name == name && ConfigProviders.MayHaveVariable(value);
            if (isProvided || inForce.ValueOf(name) == wanted.ValueOf(name)) continue;
            string cause = found.Source switch
            {
                PropertySource.Cluster => $"the dynamic default {found.Name}={found.Value} would hide it. Change that with kafka-broker "
                    + $"cluster config {ShellText.Assignment(name, value)}",
                PropertySource.Broker => $"this broker's dynamic {found.Name} would hide it. Remove that with kafka-configs.sh --alter "
                    + $"--entity-type brokers --entity-name {node.NodeId} --delete-config {found.Name}",
                _ when found.Name != name => $"{found.Name} in the node's properties would hide it. Set that one",
                _ => $"a variable or an option of the unit would hide it. Look in {machine.Unit.VariableFiles.LastOrDefault()} and in "
                    + $"systemctl cat {ServiceUnit.Name}",
            };
            throw new ToolFailure($"{name} would have no effect: {cause}. Nothing was changed.");
        }
    }

    // The brokers know both kinds of dynamic values. While this one is down, the controllers still know the defaults.
    private IEnumerable<PropertySetting> ReadDynamic(BrokerConfig node)
    {
        if (!values.Keys.Select(NodeConfiguration.MainName).Any(static name =>
            BrokerConfigRules.IsKnown(name) && ConfigResolver.DefinitionOf(name).UpdateMode != ConfigUpdateMode.ReadOnly))
        {
            return [];
        }

        try
        {
            // The node still runs with the properties that it has now.
            BrokerConfig running = Machine.IsActive ? machine.Unit.ReadConfig(context) : node;
            if (running.IsBroker && Machine.IsActive)
            {
                string address = NodeIdentity.AddressOf(NodeIdentity.ListenerOf(running, asController: false));
                ClientSettings settings = ClientProperties.Settings(context, address, NodeIdentity.ForBrokers(running));
                using ServerConnection own = ServerConnection.Open(settings.Servers[0], settings);
                return BrokerProperties.Describe(own, $"{running.NodeId}").Settings.Where(static each => each.IsDynamic);
            }

            using ClusterClient controllers = new(QuorumSurvey.SettingsOf(context, running));
            return BrokerProperties.Describe(controllers.Any(), "").Settings;
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            context.Say($"Warning: it was not checked whether a dynamic value hides the new one. {cause.Message}");
            return [];
        }
    }
}
