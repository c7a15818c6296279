using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Simulation.Cluster;

/// <summary>A complete snapshot. Its bytes only identify it; the state is kept beside them.</summary>
internal sealed record SnapshotFile(LogPosition Id, VoterSet? Voters, object State, byte[] Bytes);
