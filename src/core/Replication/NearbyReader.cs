namespace KafkaCompatBroker.Replication;

/// <summary>A consumer that sends its rack id and so may be redirected to a replica in that rack (KIP-392).</summary>
/// <param name="Rack">The rack of the consumer.</param>
/// <param name="RackOf">The rack of a broker that the consumer can reach; null for others.</param>
public sealed record NearbyReader(string Rack, Func<int, string?> RackOf);
