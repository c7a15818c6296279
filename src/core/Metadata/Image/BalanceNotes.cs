using System.Globalization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Image;

/// <summary>What an operator has requested for a broker.</summary>
public enum NodeIntent
{
    None,

    /// <summary>It leads a partition only if no other replica can.</summary>
    Maintenance,

    /// <summary>Maintenance that ends when the broker has registered again.</summary>
    Restart,

    /// <summary>Its maintenance has ended, and it gets its leaderships back once it is in sync.</summary>
    Returning,
    Drain,
    Decommission,
}

/// <summary>The names of the balancer's notes (<see cref="OwnNotes"/>), and the notes that elections and placement read.</summary>
public static class BalanceNotes
{
    /// <summary>By broker id: a <see cref="NodeIntent"/> and the broker epoch, or a controller's incarnation, at that time.</summary>
    public const string Node = "node.";

    /// <summary>By node id: the directory id of a voter that was decommissioned. It may not join the quorum again by itself.</summary>
    public const string Left = "left.";

    /// <summary>By node id: a voter that is being decommissioned leaves the quorum only when the others can spare one more.</summary>
    public const string Spare = "spare.";

    /// <summary>By broker id: its disk is above the limit.</summary>
    public const string Full = "full.";

    /// <summary>By topic id: an operator has placed its replicas.</summary>
    public const string Pin = "pin.";

    /// <summary>By topic id: the replication factor that a command has requested.</summary>
    public const string Factor = "factor.";

    /// <summary>By topic id: the min.insync.replicas that the balancer has set, and the topic's own value before that.</summary>
    public const string Minimum = "minimum.";

    /// <summary>By partition: a reassignment that the balancer has started.</summary>
    public const string Move = "move.";

    /// <summary>By partition: an operator has changed or cancelled that reassignment.</summary>
    public const string Taken = "taken.";

    /// <summary>By property: the throttle rate that the balancer has set.</summary>
    public const string Rate = "rate.";

    /// <summary>An operator has reassigned partitions. The value is a log offset, so it changes with each request.</summary>
    public const string Reassigned = "reassigned";

    /// <summary>A command has requested all goals once.</summary>
    public const string Once = "once";

    public const string Paused = "paused";

    public static string Of(string kind, int brokerId) => string.Create(CultureInfo.InvariantCulture, $"{kind}{brokerId}");

    public static string Of(string kind, Uuid topicId) => $"{kind}{topicId}";

    public static string Of(string kind, Uuid topicId, int index) =>
        string.Create(CultureInfo.InvariantCulture, $"{kind}{topicId}.{index}");

    public static ConfigRecord Record(MetadataImage image, int brokerId, NodeIntent intent) => OwnNotes.Record(
        Of(Node, brokerId),
        intent == NodeIntent.None ? null : $"{intent};{IncarnationOf(image, brokerId) ?? "-1"}");

    public static NodeIntent IntentOf(this MetadataImage image, int brokerId)
    {
        if (!image.Configs.TryGetValue(OwnNotes.Resource, out var notes) || !notes.TryGetValue(Of(Node, brokerId), out string? note)
            || note.Split(';') is not [var name, var epoch] || !Enum.TryParse(name, out NodeIntent intent))
        {
            return NodeIntent.None;
        }

        return intent == NodeIntent.Restart && IncarnationOf(image, brokerId) is { } now && now != epoch ? NodeIntent.Returning : intent;
    }

    public static bool IsInMaintenance(this MetadataImage image, int brokerId) =>
        image.IntentOf(brokerId) is NodeIntent.Maintenance or NodeIntent.Restart;

    public static bool IsDraining(this MetadataImage image, int brokerId) =>
        image.IntentOf(brokerId) is NodeIntent.Drain or NodeIntent.Decommission;

    /// <summary>Whether new partitions get a replica on a broker only if too few others are left.</summary>
    public static bool IsAvoided(this MetadataImage image, int brokerId) =>
        image.IsDraining(brokerId) || OwnNotes.Of(image).ContainsKey(Of(Full, brokerId));

    /// <summary>Whether this directory of a node was a voter until the node was decommissioned.</summary>
    public static bool HasLeftQuorum(this MetadataImage image, int nodeId, Uuid directoryId) =>
        OwnNotes.Of(image).GetValueOrDefault(Of(Left, nodeId)) == directoryId.ToString();

    private static string? IncarnationOf(MetadataImage image, int nodeId) =>
        image.Brokers.GetValueOrDefault(nodeId)?.Epoch.ToString(CultureInfo.InvariantCulture)
        ?? image.Controllers.GetValueOrDefault(nodeId)?.IncarnationId.ToString();
}
