using System.Globalization;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Simulation.Copies;

/// <summary>The properties and ACLs of a <see cref="ModelCluster"/>. It has no quotas or users.</summary>
internal sealed class ModelSettings(CopyHistory history, ModelCluster cluster) : ISettingCalls
{
    public Dictionary<string, string> Defaults { get; } = ((string[])
        ["retention.ms", "retention.bytes", "delete.retention.ms", "cleanup.policy", "min.insync.replicas", "min.compaction.lag.ms"])
        .ToDictionary(static name => name, static name => ConfigDefinitions.Topic[name].Default!);

    public List<Acl> Acls { get; } = [];

    public static Acl Reading(string principal, string topic, AclPermission permission) =>
        new(AclResourceType.Topic, topic, AclPatternType.Literal, principal, "*", AclOperation.Read, permission);

    public long Number(string topic, string name) =>
        long.Parse(cluster.Topics[topic].Properties.GetValueOrDefault(name) ?? Defaults[name], CultureInfo.InvariantCulture);

    public bool MayRead(string principal, string topic) =>
        Acls.FindAll(acl => (acl.Principal == principal || acl.Principal == "User:*") && Concerns(acl, topic)) is { Count: > 0 } acls
        && acls.TrueForAll(static acl => acl.Permission == AclPermission.Allow);

    public Dictionary<string, DescribedProperties> Describe(
        ConfigResourceType type, IEnumerable<string> names, Func<string, string, bool>? alsoDefault = null)
    {
        cluster.Request();

        // A promotion seldom falls by chance between a mirror's reading of the notes and its change of properties.
        bool isRace = history.IsMirror && history.Has(CopyFeatures.Subsets) && history.Has(CopyFeatures.ChangedSettings);
        if (isRace && cluster == history.Destination) history.AdmitSecondCommand(800);
        return names.ToDictionary(
            static name => name,
            name => cluster.Topics.GetValueOrDefault(name) is not { } topic ? new DescribedProperties([], "It does not exist.") : new(
                topic.Properties.UnionBy(Defaults.Where(each => alsoDefault?.Invoke(each.Key, each.Value) == true), static each => each.Key)
                    .ToDictionary(),
                null));
    }

    public void Alter(ConfigResourceType type, string name, Dictionary<string, string?> changes)
    {
        cluster.Request(isWrite: true);
        ModelTopic topic = cluster.Topics.GetValueOrDefault(name) ?? throw new CommandFailure($"{name} does not exist.");
        cluster.Mirrors.RequireCopying(name, "properties");
        foreach ((string property, string? value) in changes)
        {
            if (value is null) topic.Properties.Remove(property);
            else if (ConfigDefinitions.Topic[property].Parse(value, out _) is { } problem) throw new CommandFailure(problem);
            else topic.Properties[property] = value;
        }
    }

    public Acl[]? ReadAcls()
    {
        cluster.Request();
        return [.. Acls];
    }

    public void Apply(AclStep step)
    {
        cluster.Request(isWrite: true);
        foreach (Acl acl in step.Acls.Where(acl => step.IsRemoval == Acls.Contains(acl)))
        {
            // A restore adds the ACLs last.
            foreach (string topic in cluster.Topics.Keys.Where(topic => history.IsMirror && Concerns(acl, topic)))
            {
                cluster.Mirrors.RequireCopying(topic, "rights");
            }

            if (!Acls.Remove(acl)) Acls.Add(acl);
        }

        // The source never lets the user read these. Of the two, only the table exists and is mirrored.
        bool mayReadTable = !history.Has(CopyFeatures.ChangedSettings) && MayRead(Applications.User, Table.Name);
        CopyPromises.Require(
            !mayReadTable && !MayRead(Applications.User, Applications.Secret), "no step grants what neither side allows", step.Acls[0]);
    }

    public Quota[] ReadQuotas() => [];

    public void Set(Quota quota) => throw new InvariantViolation("no invented settings", $"{quota}");

    public string[] ReadScramUsers() => [];

    public NamedProperties[] ReadGroupProperties(CopyFilter filter) => [];

    public NamedProperties[] ReadBrokerProperties() => [];

    public Dictionary<string, string>[] ReadBrokerConfigs() => [];

    public FileProperties? ReadFileProperties() => null;

    public FileProperties FindDifferences(FileProperties recorded) => recorded;

    public NamedProperties[] ReadProperties(ConfigResourceType type, IEnumerable<string> names) => [];

    private static bool Concerns(Acl acl, string topic) => acl.ResourceName == topic || acl.ResourceName == "*";
}
