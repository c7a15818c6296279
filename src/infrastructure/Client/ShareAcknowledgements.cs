using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Client;

/// <summary>The acknowledgement of every acquired offset of one partition, as ranges of equal types.</summary>
internal sealed class ShareAcknowledgements(ShareFetchResponse.AcquiredRecordsData[] ranges)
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

    public void Add(AcknowledgeType acknowledgement, long count = 1)
    {
        if (count == 0) return;
        if (_runs is not [.., var last] || last.LastOffset + 1 != _next || last.AcknowledgeTypes[0] != (sbyte)acknowledgement)
        {
            _runs.Add(new() { FirstOffset = _next, AcknowledgeTypes = [(sbyte)acknowledgement] });
        }

        _next += count;
        _runs[^1].LastOffset = _next - 1;
    }

    public ShareAcknowledgeRequest.AcknowledgementBatch[] ToArray() => [.. _runs];
}
