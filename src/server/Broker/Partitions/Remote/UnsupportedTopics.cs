using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Remote;

/// <summary>
/// Keeps the replicas of tiered topics offline on a running broker whose tiered storage is switched off. Such a replica could not read the
/// remote records, and as a leader it would move the log start offset past them. One thread at a time.
/// </summary>
internal sealed partial class UnsupportedTopics
{
    private readonly HashSet<Uuid> _refused = [];

    /// <summary>Earlier releases accepted remote.storage.enable and kept everything locally. They never made the metadata topic.</summary>
    public bool MustStayOffline(MetadataImage before, MetadataImage image, TopicImage topic, ILogger logger)
    {
        if (!image.IsTiered(topic.Name)) return false;
        bool isNew = before.Offset >= 0 && before.Topic(topic.Id) is null;
        if ((isNew || image.Topic(RemoteLogRecords.Topic) is not null) && _refused.Add(topic.Id)) StaysOffline(logger, topic.Name);
        return _refused.Contains(topic.Id);
    }

    [LoggerMessage(2910, LogLevel.Error, "The new replicas of topic {Topic} on this broker stay offline: the topic has "
        + "remote.storage.enable=true, and this broker has remote.log.storage.system.enable=false. Enable it, or reassign the replicas")]
    private static partial void StaysOffline(ILogger logger, string topic);
}
