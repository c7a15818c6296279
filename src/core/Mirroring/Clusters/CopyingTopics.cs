using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>
/// Tells whether topics are still being copied. Another command may promote one at any time, and nothing of it may change afterwards. So a
/// caller makes one of these after its last read, and asks before each write.
/// </summary>
internal sealed class CopyingTopics(ICluster destination, CopyReport report)
{
    private const int FreshMs = 500;

    private HashSet<Uuid>? _ids;
    private long _readAtMs;

    public bool Has(MirrorData note)
    {
        if (_ids is null || report.NowMs - _readAtMs > FreshMs)
        {
            _ids = [.. from each in destination.Mirrors.Describe().Topics where !each.IsStopped select each.TopicId];
            _readAtMs = report.NowMs;
        }

        return _ids.Contains(note.TopicId);
    }
}
