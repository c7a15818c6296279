namespace KafkaCompatBroker.Simulation.Replication.Tiered;

/// <summary>How the object store is unavailable to all nodes at once.</summary>
internal enum StoreOutage
{
    None,
    Refuses,
    Hangs,

    /// <summary>Its volume is not mounted.</summary>
    Empty,
}
