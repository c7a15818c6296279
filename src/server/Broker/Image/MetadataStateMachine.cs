using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Image;

/// <summary>Builds a node's image from the metadata log, on brokers and controllers alike. Runs on the log's thread.</summary>
/// <param name="publish">Receives every new image.</param>
/// <param name="leadershipChanged">Called when the quorum's leader changes.</param>
/// <param name="allowsUnstable">unstable.feature.versions.enable</param>
internal sealed class MetadataStateMachine(
    Action<MetadataImage, MetadataChanges> publish, Action<Leadership> leadershipChanged, bool allowsUnstable) : IMetadataStateMachine
{
    private MetadataImage _image = MetadataImage.Empty;

    public void Load(long offset, int epoch, IEnumerable<IMessage> records)
    {
        (_image, MetadataChanges changes) = SnapshotImage.Of(records, offset, epoch, _image);
        ThrowIfNewer();
        publish(_image, changes);
    }

    public void Committed(long offset, int epoch, IReadOnlyList<IMessage> records)
    {
        var delta = new MetadataDelta(_image);
        foreach (IMessage record in records) delta.Apply(record);
        _image = delta.ToImage(offset, epoch);
        FaultPoints.Pass("metadata record");
        if (delta.Changes.HasFeatureChanges) ThrowIfNewer();
        publish(_image, delta.Changes);
    }

    public void LeadershipChanged(Leadership leadership) => leadershipChanged(leadership);

    public IEnumerable<(IMessage Record, short Version)> SnapshotRecords()
    {
        MetadataImage image = _image;
        return ImageRecords.Of(image).Select(record => (record, RecordVersions.Of(record, image.MetadataVersion)));
    }

    // A newer level may change what records and files mean, and the next snapshot would drop what this release does not know.
    private void ThrowIfNewer()
    {
        if (FeatureCatalog.FindNewer(_image.Features, allowsUnstable) is { } reason) throw new QuorumException(reason);
    }
}
