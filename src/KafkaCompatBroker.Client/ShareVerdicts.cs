using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Client;

/// <summary>A verdict for every offset that was acquired in one partition, as runs of equal ones.</summary>
internal sealed class ShareVerdicts(ShareFetchResponse.AcquiredRecordsData[] ranges)
{
    private readonly List<ShareAcknowledgeRequest.AcknowledgementBatch> _runs = [];
    private int _range;
    private long _next;

    /// <summary>Goes to the offset of a record; acquired offsets on the way are gaps. Null when that record was not acquired.</summary>
    public ShareFetchResponse.AcquiredRecordsData? SkipTo(long offset)
    {
        for (; _range < ranges.Length; _range++)
        {
            ShareFetchResponse.AcquiredRecordsData range = ranges[_range];
            _next = Math.Max(_next, range.FirstOffset);
            if (offset < _next) return null;
            Add(AcknowledgeType.Gap, Math.Min(offset, range.LastOffset + 1) - _next);
            if (offset <= range.LastOffset) return range;
        }

        return null;
    }

    public void Add(AcknowledgeType verdict, long count = 1)
    {
        if (count == 0) return;
        if (_runs is not [.., var last] || last.LastOffset + 1 != _next || last.AcknowledgeTypes[0] != (sbyte)verdict)
            _runs.Add(new() { FirstOffset = _next, AcknowledgeTypes = [(sbyte)verdict] });
        _next += count;
        _runs[^1].LastOffset = _next - 1;
    }

    public ShareAcknowledgeRequest.AcknowledgementBatch[] ToArray() => [.. _runs];
}
