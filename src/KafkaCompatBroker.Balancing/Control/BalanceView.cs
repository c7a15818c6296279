using System.Collections.Immutable;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>
/// One metadata image with the balancer's settings and notes. Immutable, so it may be used outside the controller's turn.
/// </summary>
public sealed class BalanceView
{
    private BalanceView(ControllerContext context)
    {
        Context = context;
        Notes = OwnNotes.Of(context.Image);
        OwnMoves = NotesOf(BalanceNotes.Move).ToArray(note => OwnMove.Read(this, note.Key, note.Value));
    }

    public MetadataImage Image => Context.Image;

    public string Mode => Setting(BalanceDefinitions.Mode);

    internal ControllerContext Context { get; }

    internal ImmutableSortedDictionary<string, string> Notes { get; }

    /// <summary>Every move that has a note, whether or not it is still running.</summary>
    internal OwnMove[] OwnMoves { get; }

    internal IEnumerable<OwnMove> Running => OwnMoves.Where(static move => move.IsRunning);

    internal bool IsOnce => Notes.ContainsKey(BalanceNotes.Once);

    internal bool IsPaused => Notes.ContainsKey(BalanceNotes.Paused);

    internal bool Repairs => IsOnce || Mode != "manual";

    internal bool EvensOut => IsOnce || Mode == "auto";

    public static BalanceView Of(MetadataController controller) => new(controller.Context);

    /// <summary>Whether the balancer has anything to do. If not, it has no timer, and brokers send no reports.</summary>
    public static bool IsInUse(MetadataImage image, ConfigResolver resolver) =>
        OwnSettings.ValueOf(BalanceDefinitions.Mode, resolver, image.ConfigsOf(ConfigResource.AllBrokers)) is not "manual"
        || OwnNotes.Of(image).Keys.Any(static name =>
            name != BalanceNotes.Paused && !name.StartsWith(BalanceNotes.Pin, StringComparison.Ordinal)
            && !name.StartsWith(DiskNotes.Prefix, StringComparison.Ordinal));

    internal T Setting<T>(ConfigDefinition<T> setting) => OwnSettings.ValueOf(setting, Context.Resolver, Context.Dynamic.OfCluster);

    /// <summary>The notes of one kind, each under the rest of its name.</summary>
    internal IEnumerable<KeyValuePair<string, string>> NotesOf(string kind) =>
        Notes.Where(note => note.Key.StartsWith(kind, StringComparison.Ordinal))
            .Select(note => KeyValuePair.Create(note.Key[kind.Length..], note.Value));

    internal TopicImage? TopicOf(string id) => Uuid.TryParse(id, out Uuid parsed) ? Image.Topic(parsed) : null;

    internal int? WishedFactor(TopicImage topic) =>
        !Notes.IsEmpty && int.TryParse(Notes.GetValueOrDefault(BalanceNotes.Of(BalanceNotes.Factor, topic.Id)), out int factor)
            && factor > 0
            ? factor : null;

    /// <summary>min.insync.replicas as it is configured, not limited by the replication factor.</summary>
    internal int MinInSync(TopicImage topic) => Context.MinInSyncReplicas(topic.Name, int.MaxValue);

    internal PartitionTransition Transition(TopicImage topic, int index) => new(Context, topic, index);

    /// <summary>The view as it would be after some records.</summary>
    internal BalanceView After(IEnumerable<IMessage> records)
    {
        MetadataDelta delta = new(Image);
        foreach (IMessage record in records) delta.Apply(record);
        return new BalanceView(Context with { Image = delta.ToImage(Image.Offset, Image.Epoch) });
    }
}
