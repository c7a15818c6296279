using KafkaCompatBroker.Coordination.Partitions;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>Ends waits that a partition handed back; called without its lock.</summary>
internal static class WaitCompletion
{
    public static void Complete(this ReadyWaits ready)
    {
        for (ProduceWait? wait = ready.Produces; wait is not null;)
        {
            ProduceWait? next = wait.NextReady;
            ((CommitWait)wait).Committed();
            wait = next;
        }

        for (FetchWait? wait = ready.Fetches; wait is not null;)
        {
            // A woken fetch may park again before the loop goes on.
            FetchWait? next = wait.NextReady;
            ((ReadWait)wait).Wake();
            wait = next;
        }
    }
}
