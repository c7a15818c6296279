using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Disks;

/// <summary>
/// Has a log's active segment written to the device while it grows. Otherwise the flush after a roll writes a whole segment at once, and
/// appends and reads wait behind it. This makes nothing durable. The first segment is left to the kernel, because a log that never fills
/// one may be deleted before it needs the device.
/// </summary>
internal sealed class EarlyWriteBack(IStorageLane lane)
{
    private const int StepBytes = 8 << 20;

    private int _isPosted;

    /// <summary>Called under the log's lock.</summary>
    public void Appended(Segment segment, int bytes)
    {
        bool hasCompletedStep = segment.SizeBytes % StepBytes < bytes;
        if (hasCompletedStep && segment.BaseOffset > 0 && Interlocked.Exchange(ref _isPosted, 1) == 0) Post(segment.File);
    }

    private void Post(ISegmentFile file) => lane.Post(() =>
    {
        // Whole steps only: an append to a page that is being written may have to wait for the device.
        int length = file.FileLength / StepBytes * StepBytes;
        if (length > 0) file.StartWriteBack(length);
        Volatile.Write(ref _isPosted, 0);
    });
}
