using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Metadata.Policies;

/// <summary>The stored properties of a resource, and those that a request would give it.</summary>
public sealed record ConfigChange(
    ConfigResource Resource, IReadOnlyDictionary<string, string> Before, IReadOnlyDictionary<string, string> After)
{
    /// <summary>The properties that get a new value.</summary>
    public IEnumerable<KeyValuePair<string, string>> Written => After.Except(Before);

    public bool OnlyDeletes => !Written.Any();

    /// <summary>
    /// The conflict for which the change is refused, given the conflicts before and after it. One that was stored unchecked must not block
    /// other changes, nor the deletions that end it step by step.
    /// </summary>
    public string? NewConflict(string? before, string? after) => before is not null && (after == before || OnlyDeletes) ? null : after;

    /// <summary>A broker's dynamic properties, with the given ones in place of those of this resource.</summary>
    public DynamicBrokerConfigs Replace(DynamicBrokerConfigs dynamic, IReadOnlyDictionary<string, string> configs) =>
        Resource.Name.Length > 0 ? dynamic with { OfBroker = configs } : dynamic with { OfCluster = configs };
}
