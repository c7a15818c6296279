using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>Collects changes of properties and notes, and yields one record for each value that ends up different.</summary>
internal sealed class ConfigEdits(MetadataImage image)
{
    private readonly OrderedDictionary<(ConfigResource Resource, string Name), string?> _values = [];

    public string? this[ConfigResource resource, string name]
    {
        get => _values.TryGetValue((resource, name), out string? value) ? value : image.ConfigsOf(resource).GetValueOrDefault(name);
        set => _values[(resource, name)] = value;
    }

    /// <summary>A note.</summary>
    public string? this[string name]
    {
        get => this[OwnNotes.Resource, name];
        set => this[OwnNotes.Resource, name] = value;
    }

    /// <summary>Lets the balancer move the partitions again whose moves an operator has changed or cancelled.</summary>
    public void ForgetTaken(ParsedNotes notes)
    {
        foreach ((Uuid topicId, int index) in notes.TakenByOperator) this[BalanceNotes.Of(BalanceNotes.Taken, topicId, index)] = null;
    }

    public IEnumerable<ConfigRecord> Records =>
        from edit in _values
        let resource = edit.Key.Resource
        where edit.Value != image.ConfigsOf(resource).GetValueOrDefault(edit.Key.Name)
        select new ConfigRecord
        {
            ResourceType = (sbyte)resource.Type,
            ResourceName = resource.Name,
            Name = edit.Key.Name,
            Value = edit.Value,
        };
}
