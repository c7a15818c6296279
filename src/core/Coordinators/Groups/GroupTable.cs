using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>The groups of a shard, and what all of them share.</summary>
/// <param name="settings">The broker's present settings.</param>
/// <param name="newId">Source of new ids.</param>
public sealed class GroupTable(Func<GroupSettings> settings, Func<Uuid> newId)
{
    private readonly Dictionary<string, Group> _groups = new(StringComparer.Ordinal);

    /// <summary>The broker's present settings.</summary>
    public GroupSettings Settings => settings();

    /// <summary>The cluster as the shard knows it.</summary>
    public MetadataImage Image { get; internal set; } = MetadataImage.Empty;

    /// <summary>True once loading has finished. From then on, applied records are those that the shard wrote itself.</summary>
    public bool IsLoaded { get; internal set; }

    public DeadlineQueue Deadlines { get; } = new();

    public IReadOnlyCollection<Group> Groups => _groups.Values;

    /// <summary>The memory of all groups, without that of their offsets.</summary>
    internal long EstimatedBytes { get; set; }

    /// <summary>
    /// A name means the current topic, so offsets do not carry over to a later topic with the same name. Zero if there is no such topic.
    /// </summary>
    internal Uuid TopicIdOf(string name) => Image.Topic(name)?.Id ?? Uuid.Zero;

    /// <summary>A new random id.</summary>
    public Uuid NewId() => newId();

    public bool TryFind(string groupId, [NotNullWhen(true)] out Group? group) => _groups.TryGetValue(groupId, out group);

    /// <summary>
    /// A group's config, or the broker's default. If the broker's bounds have changed since the group's value was set, the value is clamped
    /// (KIP-1240).
    /// </summary>
    public int Config(string groupId, string name, int broker, int least, int most) =>
        Image.ConfigsOf(new ConfigResource(ConfigResourceType.Group, groupId)).TryGetValue(name, out string? text) &&
        int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out int value)
            ? int.Clamp(value, least, int.Max(least, most))
            : broker;

    /// <summary>Adds a group, or puts it in the place of the one of that name.</summary>
    public void Put(Group group)
    {
        Remove(group.GroupId);
        _groups.Add(group.GroupId, group);
        group.CountedIn = this;
        EstimatedBytes += group.EstimatedBytes;
    }

    public void Remove(string groupId)
    {
        if (!_groups.Remove(groupId, out Group? group)) return;
        group.CountedIn = null;
        EstimatedBytes -= group.EstimatedBytes;
    }
}
