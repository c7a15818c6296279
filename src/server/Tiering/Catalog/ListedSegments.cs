using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tiering.Catalog;

/// <summary>
/// What the metadata listed below an offset when a decision was made. The store is compared with this snapshot, and not with the current
/// metadata: a rebuild may list the segments again meanwhile, and the decision that they are gone would then look confirmed.
/// </summary>
/// <param name="segments">The metadata.</param>
/// <param name="logStartOffset">The log start offset at that time.</param>
/// <param name="endOffset">Segments that begin here or later do not matter to the decision.</param>
/// <param name="isDispensable">
/// Whether an unfinished copy may be passed over. By default none may, because the record that finishes it may have been lost.
/// </param>
internal sealed class ListedSegments(
    RemoteSegments segments, long logStartOffset, long endOffset, Func<RemoteSegment, bool>? isDispensable = null)
{
    private readonly Dictionary<Uuid, bool> _isAccountedFor = segments.All.TakeWhile(segment => segment.StartOffset < endOffset)
        .ToDictionary(
            static segment => segment.Id,
            segment => segment.State != RemoteSegmentState.CopyStarted || isDispensable?.Invoke(segment) == true);

    // A deletion above the log start offset proves nothing, because the deleted segment may have been of a divergent log.
    private readonly long _expiredEnd = Math.Min(segments.DeletedEndOffset, logStartOffset);

    public long EndOffset { get; } = endOffset;

    /// <inheritdoc cref="RemoteSegments.DeletedEndOffset"/>
    public long DeletedEndOffset { get; } = segments.DeletedEndOffset;

    /// <summary>Whether a segment in the store should have been listed, unless the metadata has recorded its deletion.</summary>
    public bool Lack(Uuid id, long startOffset, bool isComplete)
    {
        if (startOffset >= EndOffset) return false;
        if (!_isAccountedFor.TryGetValue(id, out bool isAccountedFor)) return startOffset >= (isComplete ? _expiredEnd : DeletedEndOffset);
        return !isAccountedFor && isComplete && startOffset >= DeletedEndOffset;
    }
}
