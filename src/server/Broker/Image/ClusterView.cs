using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Image;

/// <summary>The handlers' view of the cluster: this node's identity and the newest metadata image. Thread-safe.</summary>
public sealed class ClusterView(int nodeId, string clusterId, ConfigResolver configs, MetadataPublisher publisher, IQuorumView quorum)
    : IFeatureSource
{
    // Enough for another controller to be elected and to fence a broker.
    private static readonly TimeSpan FailoverTime = TimeSpan.FromMilliseconds(500);

    private volatile CurrentValues? _values;
    private volatile Correction? _correction;
    private volatile Task _failover = Task.CompletedTask;
    private volatile TopicRules _rules = TopicRules.None;
    private int _turns;

    public int NodeId { get; } = nodeId;

    public string ClusterId { get; } = clusterId;

    /// <summary>This node's properties.</summary>
    public ConfigResolver Configs { get; } = configs;

    public MetadataImage Image =>
        _correction is { } correction && ReferenceEquals(correction.Published, publisher.Image) ? correction.Image : publisher.Image;

    /// <summary>The topic rules of this node's properties and of the newest image.</summary>
    public TopicRules TopicRules => _rules = _rules.Update(Configs, Image);

    /// <summary>For parts that follow the changes of the image.</summary>
    public MetadataPublisher Publisher => publisher;

    /// <summary>
    /// Incomplete for a short time after the connection to a leader breaks, until that broker is fenced. Its clients refresh their metadata
    /// just then, and a client that is sent to the dead broker again backs off for longer than the failover takes.
    /// </summary>
    public Task Failover => _failover;

    /// <summary>Called when the connection to a broker that leads partitions breaks.</summary>
    public void OnLeaderDisconnected(int brokerId, TimeProvider time) =>
        _failover = UntilFencedAsync(brokerId, Task.Delay(FailoverTime, time));

    /// <summary>Changes what handlers see until the next image is published: for a node whose metadata log cannot be written.</summary>
    public void Correct(Func<MetadataImage, MetadataImage> change)
    {
        MetadataImage published = publisher.Image;
        MetadataImage known = _correction is { } last && ReferenceEquals(last.Published, published) ? last.Image : published;
        _correction = new Correction(published, change(known));
    }

    /// <summary>The broker's current configuration, including dynamic properties.</summary>
    public ConfigValues BrokerValues()
    {
        MetadataImage image = Image;
        if (_values is { } known && ReferenceEquals(known.Source, image.Configs)) return known.Values;
        ConfigValues values = Configs.BrokerValues(image.DynamicConfigsOf(NodeId));
        _values = new CurrentValues(image.Configs, values);
        return values;
    }

    /// <summary>The active controller, as far as this node knows; -1 when it does not.</summary>
    public int ActiveControllerId => quorum.Leadership.LeaderId;

    /// <summary>
    /// A live broker to report as the controller, chosen round-robin to spread clients; KRaft brokers forward controller requests
    /// (KIP-590). -1 if there is none.
    /// </summary>
    public int AnyLiveBroker()
    {
        int[] live = Image.Brokers.Values.Where(static broker => !broker.IsFenced).ToArray(static broker => broker.Id);
        return live.Length == 0 ? -1 : live[(uint)Interlocked.Increment(ref _turns) % (uint)live.Length];
    }

    /// <inheritdoc/>
    public IReadOnlyList<SupportedFeature> Supported { get; } = SupportedBy(configs);

    /// <inheritdoc/>
    public FinalizedFeatures Finalized
    {
        get
        {
            MetadataImage image = Image;
            return image.Features.IsEmpty
                ? FinalizedFeatures.None
                : new FinalizedFeatures(
                    image.Offset,
                    [.. image.Features.Select(static feature => new FinalizedFeature(feature.Key, feature.Value)), .. OfQuorum()]);
        }
    }

    private async Task UntilFencedAsync(int brokerId, Task givenUp)
    {
        while (!givenUp.IsCompleted && Image is var image && image.IsActive(brokerId) && !LeadsOnlyAlone(image, brokerId))
        {
            await Task.WhenAny(publisher.AppliedAsync(image.Offset + 1), givenUp).WithoutHostPool();
        }
    }

    // Whether the broker only leads partitions in which it is the whole ISR. It is not fenced until its session expires, so the failover is
    // complete once its other partitions have moved.
    private static bool LeadsOnlyAlone(MetadataImage image, int brokerId) =>
        image.TopicsById.Values.SelectMany(static topic => topic.Partitions).Where(partition => partition.Leader == brokerId)
            .Max(static partition => (int?)partition.Isr.Length) == 1;

    // The quorum keeps its own version in control records; 0 means static voters and is not shown.
    private IEnumerable<FinalizedFeature> OfQuorum() =>
        quorum.KRaftVersion > 0 ? [new FinalizedFeature(FeatureNames.KRaftVersion, quorum.KRaftVersion)] : [];

    private static SupportedFeature[] SupportedBy(ConfigResolver configs)
    {
        bool hasUnstable = configs.BrokerValues(DynamicBrokerConfigs.None).Get(ServerDefinitions.UnstableFeatureVersionsEnable);
        return (hasUnstable ? FeatureCatalog.SupportedWithUnstable : FeatureCatalog.Supported)
            .ToArray(static feature => new SupportedFeature(feature.Key, feature.Value.Lowest, feature.Value.Highest));
    }

    private sealed record Correction(MetadataImage Published, MetadataImage Image);

    // Parsed once for each change of dynamic properties.
    private sealed record CurrentValues(object Source, ConfigValues Values);
}
