using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.ClusterFiles.ClusterFile;

namespace KafkaCompatBroker.ClusterFiles;

/// <summary>Reads one file. It continues after an error, so that one run shows them all.</summary>
public sealed class ClusterFileReader(List<FileError> errors)
{
    private static readonly string[] EntityTypes = ["user", "client-id", "ip"];

    private readonly YamlFields _read = new(errors);

    /// <param name="folder">Where the files of schemas are.</param>
    public ClusterFile Read(YamlValue root, SchemaFolder folder)
    {
        if (root.IsNull) _read.Fail(root, $"The file is empty. It needs {TopicsKey}, {UsersKey}, {QuotasKey} or {SchemasKey}.");
        Dictionary<string, YamlValue> parts = _read.Of(root, [OwnsKey, TopicsKey, UsersKey, PrincipalsKey, QuotasKey, SchemasKey]);
        UserReader users = new(_read);
        return new(
            Section(TopicsKey, ReadTopic),
            [.. Section(UsersKey, users.ReadUser), .. Section(PrincipalsKey, users.ReadPrincipal)],
            [.. _read.Items(parts.GetValueOrDefault(QuotasKey)).Select(ReadQuotas).OfType<WantedQuotas>()],
            Section(SchemasKey, new SchemaReader(_read, folder).Read))
        {
            Owns = parts.GetValueOrDefault(OwnsKey) is { } owns ? Ownership.Read(_read, root.Place.File, owns) : null,
        };

        List<T> Section<T>(string key, Func<YamlValue, YamlValue, T?> read)
            where T : class => [.. _read.Entries(parts.GetValueOrDefault(key)).Select(entry => read(entry.Key, entry.Value)).OfType<T>()];
    }

    private WantedTopic? ReadTopic(YamlValue key, YamlValue value)
    {
        string name = key.Text!;
        Dictionary<string, YamlValue> fields = _read.Of(value, [PartitionsKey, FactorKey, PropertiesKey, DeletedKey]);
        Dictionary<string, (string Value, Place Place)> properties = [];
        foreach ((YamlValue property, YamlValue setting) in _read.Entries(fields.GetValueOrDefault(PropertiesKey)))
        {
            // Kafka writes a list with commas.
            if (_read.Scalars(property.Text!, setting) is not { } scalars) continue;
            string text = string.Join(',', scalars.Select(static scalar => scalar.Text));
            if (ConfigDefinitions.Topic.Find(property.Text!)?.Parse(text, out _) is { } reason) _read.Fail(property, reason);
            else properties[property.Text!] = (text, property.Place);
        }

        WantedTopic topic = new(
            name, key.Place, _read.Count(fields, PartitionsKey, int.MaxValue), _read.Count(fields, FactorKey, short.MaxValue), properties)
        {
            IsDeleted = _read.Flag(fields, DeletedKey),
        };
        if ((TopicName.IsInternal(name) ? $"{name} belongs to the cluster." : TopicName.FindProblem(name)) is not { } problem) return topic;
        _read.Fail(key, problem);
        return null;
    }

    private WantedQuotas? ReadQuotas(YamlValue item)
    {
        List<(string Type, string? Name)> entity = [];
        Dictionary<string, double> values = [];
        int errorsBefore = errors.Count;
        foreach ((string name, YamlValue given) in _read.Of(item, [.. EntityTypes, .. QuotaTable.AllNames]))
        {
            if (EntityTypes.Contains(name))
            {
                if (given.Text is null or "") _read.Fail(given, $"{name} must be {DefaultName}, or a name.");
                entity.Add((name, given.Text == DefaultName ? null : given.Text));
            }
            else if (_read.Positive(name, given) is { } number)
            {
                values[name] = number;
            }
        }

        // An entity without values removes its quotas, whatever its name.
        IEnumerable<string> mistakes = entity.Select(static part => RuleMistakes.FindInQuota(part.Type, part.Name)).OfType<string>();
        if (values.Count > 0 && errors.Count == errorsBefore && mistakes.FirstOrDefault() is { } mistake) _read.Fail(item, mistake);
        if (entity is [] && errors.Count == errorsBefore) _read.Fail(item, $"A quota needs one of {string.Join(", ", EntityTypes)}.");
        return errors.Count == errorsBefore ? new(new QuotaEntity(entity), item.Place, values) : null;
    }
}
