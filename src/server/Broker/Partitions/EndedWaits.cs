using System.Runtime.CompilerServices;
using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>The requests whose wait a change of a partition has ended. They are no longer parked, so only this completes them.</summary>
/// <param name="Earlier">Those of an earlier change under the same write lock.</param>
internal readonly record struct EndedWaits(ReadyWaits Ready, List<WaitingDeletionPart>? Deletions, StrongBox<EndedWaits>? Earlier = null)
{
    public bool IsEmpty => Ready.IsEmpty && Deletions is null && Earlier is null;

    public void Complete()
    {
        Earlier?.Value.Complete();
        Ready.Complete();
        Deletions?.ForEach(static part => part.Complete());
    }
}
