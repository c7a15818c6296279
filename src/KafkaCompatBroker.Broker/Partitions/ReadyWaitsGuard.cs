using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions;

internal static class ReadyWaitsGuard
{
    /// <summary>The waits are no longer parked, so nothing would ever complete those that an exception leaves out.</summary>
    public static void CompleteOrStop(this ReadyWaits ready)
    {
        try
        {
            ready.Complete();
        }
        catch (Exception cause)
        {
            Supervisor.Current.Fail(cause);
            throw;
        }
    }
}
