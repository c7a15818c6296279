using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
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
        Notes = new ParsedNotes(context.Image);
    }

    public MetadataImage Image => Context.Image;

    public string Mode => Setting(BalanceDefinitions.Mode);

    internal ControllerContext Context { get; }

    internal ParsedNotes Notes { get; }

    internal IEnumerable<OwnMove> Running => Notes.Moves.Where(static move => move.IsRunning);

    internal bool IsOnce => Notes.IsOnce;

    internal bool IsPaused => Notes.IsPaused;

    internal bool Repairs => IsOnce || Mode != "manual";

    internal bool EvensOut => IsOnce || Mode == "auto";

    public static BalanceView Of(MetadataController controller) => new(controller.Context);

    /// <summary>Whether the balancer has anything to do. If not, it has no timer, and brokers send no reports.</summary>
    public static bool IsInUse(MetadataImage image, ConfigResolver resolver) =>
        OwnSettings.ValueOf(BalanceDefinitions.Mode, resolver, image.ConfigsOf(ConfigResource.AllBrokers)) is not "manual"
        || OwnNotes.Of(image).Keys.Any(static name =>
            name != BalanceNotes.Paused && !name.StartsWith(BalanceNotes.Pin, StringComparison.Ordinal)
            && !name.StartsWith(BalanceNotes.Left, StringComparison.Ordinal)
            && !name.StartsWith(DiskNotes.Prefix, StringComparison.Ordinal) && !MirrorNotes.Includes(name));

    internal T Setting<T>(ConfigDefinition<T> setting) => OwnSettings.ValueOf(setting, Context.Resolver, Context.Dynamic.OfCluster);

    internal int? RequestedFactor(TopicImage topic) => Notes.RequestedFactors.TryGetValue(topic.Id, out int factor) ? factor : null;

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
