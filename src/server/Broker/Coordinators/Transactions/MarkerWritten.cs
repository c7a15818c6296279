namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>The result of writing a transaction marker: the marker is committed.</summary>
internal sealed class MarkerWritten
{
    public static readonly MarkerWritten Instance = new();
}
