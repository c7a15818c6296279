namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>
/// A reader's part of all remote reads, from 0 to 1. It is averaged over its last few reads, because the partitions of one fetch are read
/// side by side at one time and one after the other at the next. The default value is that of a new reader, which has no part yet.
/// </summary>
/// <param name="OwnBytes">What it has read, with less weight on older reads.</param>
/// <param name="AllBytes">What all readers have read, weighted in the same way, until its last read began.</param>
/// <param name="TotalBytesBefore">The plain count of what all readers had read by then.</param>
internal readonly record struct TrafficShare(double OwnBytes, double AllBytes, long TotalBytesBefore)
{
    private const double OlderWeight = 0.75;

    public double At(long totalBytes) => OwnBytes == 0 ? 0 : OwnBytes / AllAt(totalBytes);

    /// <summary>Adds a read that began when all readers had read <paramref name="totalBytes"/>.</summary>
    public TrafficShare After(int readBytes, long totalBytes) =>
        new((OwnBytes * OlderWeight) + readBytes, AllAt(totalBytes) * OlderWeight, totalBytes);

    private double AllAt(long totalBytes) => OwnBytes == 0 ? 0 : AllBytes + totalBytes - TotalBytesBefore;
}
