using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Broker.Membership;

/// <summary>
/// Refuses to open tiered logs (KIP-405) while tiered storage is switched off. The broker would record the first local offset as the log
/// start offset, and the remote segments below it would be deleted later.
/// </summary>
internal sealed class TieredLogs
{
    private readonly int _brokerId;
    private readonly bool _isSupported;
    private readonly List<RecordedStart> _starts = [];

    /// <summary>Reads the log start offsets that the last run recorded. Changes nothing on disk.</summary>
    public TieredLogs(int brokerId, IEnumerable<string> logDirectories, bool isSupported = false)
    {
        _brokerId = brokerId;
        _isSupported = isSupported;
        foreach (string directory in logDirectories)
        {
            foreach (((string topic, int partition), long offset) in ReadCheckpoint(directory) ?? [])
            {
                _starts.Add(new RecordedStart(directory, topic, partition, offset));
            }
        }
    }

    /// <summary>Checks with as much of the cluster's metadata as is known, which may be none.</summary>
    /// <exception cref="BrokerStartException">This broker has a replica of a tiered topic.</exception>
    public void ThrowIfAny(MetadataImage image)
    {
        if (_isSupported) return;

        // A crash after retention also leaves a recorded start below the first segment, but only a tiered log has 0 recorded.
        string? topic = _starts.Find(start => (start.Offset == 0 || image.IsTiered(start.Topic))
            && start.IsBelowFirstSegment())?.Topic;

        // Earlier releases of this broker accepted remote.storage.enable and kept everything locally; they never made the metadata topic.
        if (topic is null && image.Topic(RemoteLogRecords.Topic) is not null)
        {
            topic = image.TopicsByName.Values.FirstOrDefault(candidate => image.IsTiered(candidate.Name)
                && candidate.Partitions.Any(partition => partition.Replicas.Contains(_brokerId)))?.Name;
        }

        if (topic is not null)
        {
            throw new BrokerStartException(
                $"Topic {topic} uses tiered storage (remote.storage.enable=true), but remote.log.storage.system.enable is false: "
                + "its remote records would be lost. Enable it. To do without it, first delete the tiered topics, move them to "
                + "other brokers, or set remote.storage.enable=false with remote.log.delete.on.disable=true.");
        }
    }

    private static Dictionary<(string Topic, int Partition), long>? ReadCheckpoint(string directory)
    {
        try
        {
            return OffsetCheckpoint.Read(new LocalFileStore(directory), OffsetCheckpoint.LogStartFile);
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            // The log store takes this directory offline, so nothing in it is opened.
            return null;
        }
    }

    private sealed record RecordedStart(string LogDirectory, string Topic, int Partition, long Offset)
    {
        public bool IsBelowFirstSegment()
        {
            string path = Path.Combine(LogDirectory, SegmentName.DirectoryOf(Topic, Partition));
            return Directory.Exists(path) && Offset < Directory.EnumerateFiles(path).Min(BaseOffsetOf);
        }

        private static long? BaseOffsetOf(string file) =>
            SegmentName.TryParse(Path.GetFileName(file), SegmentName.LogSuffix, out long baseOffset) ? baseOffset : null;
    }
}
