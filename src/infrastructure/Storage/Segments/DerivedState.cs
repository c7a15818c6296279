namespace KafkaCompatBroker.Storage.Segments;

/// <summary>What was made from the batches of a segment while some of them were damaged, and has to be made anew after a repair.</summary>
internal enum DerivedState
{
    None,

    /// <summary>The transaction index of that segment.</summary>
    Transactions,

    /// <summary>The producer state of the log, and with it the snapshots and transaction indexes from that segment on.</summary>
    Producers,
}
