using KafkaCompatBroker.ClusterFiles;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Applying;

/// <summary>The differences between the files' topics and the cluster's. In a change, a value of null removes the property.</summary>
internal sealed class TopicPlan(PlanReport report)
{
    public List<WantedTopic> Created { get; } = [];

    public List<WantedTopic> Grown { get; } = [];

    public List<(WantedTopic Topic, (string Name, string? Value)[] Changes)> Configured { get; } = [];

    public List<(WantedTopic Topic, Uuid Id)> Deleted { get; } = [];

    public void Compare(ClusterFileSet files, ClusterState state)
    {
        foreach (WantedTopic topic in files.All.Topics) Compare(topic, state.Topics.GetValueOrDefault(topic.Name), state);
        foreach (Ownership team in files.Teams)
        {
            if (team.FindOwnTopic(state.RegistryTopic.Value) is { } problem) report.Errors.Add(new(team.Place, problem));
            report.Errors.AddRange(team.Topics.Where(pattern => state.Denied.Contains(ClusterState.ProbeOf(pattern)))
                .Select(pattern => new FileError(team.Place, $"The user lacks the permission DESCRIBE on {Grants.PatternOf(pattern)}.")));
        }

        report.Drift.AddRange(
            from name in state.Names.Except(files.All.Topics.Select(static topic => topic.Name)).Order(StringComparer.Ordinal)
            let team = files.Teams.FirstOrDefault(each => each.HasTopic(name))
            where team is not null || files.IsWhole
            where !files.IsUnmanaged(name) && !OwnTopics.Contains(name, state.RegistryTopic.Value) && !state.Mirrored.Value.Contains(name)
            select team is null ? $"No file lists the topic {name}." : $"{team.File} owns the topic {name}, and does not list it.");
    }

    private static string Normalized(string property, string text) =>
        ConfigDefinitions.Topic.Find(property) is { } known && known.Read(text, out object? value) is null
            ? ConfigText.Print(value) ?? "" : text;

    private void Compare(WantedTopic wanted, ExistingTopic? existing, ClusterState state)
    {
        // A property of another release of Kafka may stay.
        report.Errors.AddRange(
            from property in wanted.Properties
            where ConfigDefinitions.Topic.Find(property.Key) is null && existing?.Inherited.ContainsKey(property.Key) != true
            let hint = Spelling.Hint(property.Key, ConfigDefinitions.Topic.Names)
            select new FileError(property.Value.Place, $"A topic has no property {property.Key}{(hint == "" ? "." : hint)}"));
        string? obstacle = state.Denied.Contains(wanted.Name)
                ? $"The user lacks the permission DESCRIBE on the topic {wanted.Name}, so it may exist. user grant --plan gives that."
            : wanted.IsDeleted && OwnTopics.Contains(wanted.Name, state.RegistryTopic.Value) ? $"{wanted.Name} belongs to the cluster."
            : existing?.Obstacle;
        if (obstacle is not null)
        {
            report.Errors.Add(new(wanted.Place, obstacle));
        }
        else if (wanted.IsDeleted)
        {
            if (existing is null) return;
            Deleted.Add((wanted, existing.Id));
            Add('-', wanted, "the topic", "deletes its records");
        }
        else if (existing is null)
        {
            Created.Add(wanted);
            IEnumerable<string> facts = wanted.Properties.Select(static property => $"{property.Key}={property.Value.Value}");
            if (wanted.ReplicationFactor is { } factor) facts = facts.Prepend($"{ClusterFile.FactorKey} {factor}");
            if (wanted.Partitions is { } count) facts = facts.Prepend($"{ClusterFile.PartitionsKey} {count}");
            Add('+', wanted, string.Join(", ", facts.DefaultIfEmpty("the cluster's defaults")));
        }
        else
        {
            CompareLayout(wanted, existing);
            CompareProperties(wanted, existing);
        }
    }

    private void CompareLayout(WantedTopic wanted, ExistingTopic existing)
    {
        string name = wanted.Name;
        if (wanted.ReplicationFactor is { } factor && factor != existing.ReplicationFactor)
        {
            string has = existing.ReplicationFactor is { } other ? $"the replication factor {other}" : "several replication factors";
            report.Errors.Add(new(wanted.Place, $"{name} has {has}, and apply moves no data. Correct the file, or first run: "
                + $"kafka-broker balance --topic {name} --replication-factor {factor}"));
        }

        if (wanted.Partitions < existing.Partitions)
        {
            report.Errors.Add(new(wanted.Place, $"{name} has {existing.Partitions} partitions, and cannot get fewer. Correct the file, "
                + "or copy the records to a new topic."));
        }

        if (!(wanted.Partitions > existing.Partitions)) return;
        if (existing.IsMoving)
        {
            // New partitions would get as many replicas as the first one has at the moment.
            report.Errors.Add(new(wanted.Place, $"{name} is being reassigned. Add its partitions when that has ended."));
        }

        Grown.Add(wanted);
        Add('~', wanted, $"{ClusterFile.PartitionsKey} {existing.Partitions} -> {wanted.Partitions}", "moves keys to other partitions");
    }

    private void CompareProperties(WantedTopic wanted, ExistingTopic existing)
    {
        (string Name, string? Value)[] changes =
        [
            .. from property in wanted.Properties
               where !existing.Own.TryGetValue(property.Key, out string? own)
                   || Normalized(property.Key, own) != Normalized(property.Key, property.Value.Value)
               select (property.Key, (string?)property.Value.Value),
            .. from name in existing.Own.Keys.Order(StringComparer.Ordinal)
               where !wanted.Properties.ContainsKey(name) && !ExistingTopic.IsThrottle(name)
               select (name, (string?)null),
        ];
        if (changes is not []) Configured.Add((wanted, changes));
        ChangeRisk[] risks = changes is [] ? [] : ChangeRisk.Find(name => existing.Own.GetValueOrDefault(name) ?? Inherited(name), Next);
        foreach ((string name, string? value) in changes)
        {
            string? own = existing.Own.GetValueOrDefault(name);
            Add(
                '~', wanted, $"{name} {own ?? $"{Inherited(name)} (default)"} -> {value ?? $"{Inherited(name)} (default)"}",
                Array.Find(risks, risk => risk.Property == name)?.Effect);
        }

        string Inherited(string name) => existing.Inherited.GetValueOrDefault(name, "");

        string Next(string name) => wanted.Properties.TryGetValue(name, out var property) ? property.Value : Inherited(name);
    }

    private void Add(char sign, WantedTopic topic, string detail, string? risk = null) =>
        report.Changes.Add(new(sign, "topic", topic.Name, detail, risk));
}
