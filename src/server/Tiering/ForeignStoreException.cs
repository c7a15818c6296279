namespace KafkaCompatBroker.Tiering;

/// <summary>The store has nothing of this cluster, as when its volume is not mounted.</summary>
internal sealed class ForeignStoreException(string message) : IOException(message);
