using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>
/// The DeleteRecords requests that wait for the followers of one partition. Guarded by the partition's lock, except for the completions.
/// </summary>
internal sealed class DeletionWaits
{
    private readonly List<WaitingDeletionPart> _parts = [];

    public bool IsEmpty => _parts.Count == 0;

    public void Add(WaitingDeletionPart part) => _parts.Add(part);

    public bool Remove(WaitingDeletionPart part) => _parts.Remove(part);

    /// <summary>Removes and returns the waits whose offset the low watermark has reached.</summary>
    public List<WaitingDeletionPart> Take(long lowWatermark)
    {
        List<WaitingDeletionPart> ready = _parts.FindAll(part => part.RequiredOffset <= lowWatermark);
        if (ready.Count > 0) _parts.RemoveAll(ready.Contains);
        return ready;
    }

    public static void Complete(List<WaitingDeletionPart>? parts, ErrorCode error, long lowWatermark)
    {
        if (parts is null) return;
        foreach (WaitingDeletionPart part in parts) part.Complete(error, lowWatermark);
    }
}
