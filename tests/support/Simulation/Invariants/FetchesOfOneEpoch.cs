using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Simulation.Cluster;

namespace KafkaCompatBroker.Simulation.Invariants;

/// <summary>
/// A leader serves only followers of its own epoch (KIP-595). Serving others would not lose records, because a position from an earlier
/// epoch is below what a leader may commit; but a leader without followers would believe that it still has them.
/// </summary>
internal sealed class FetchesOfOneEpoch(History history) : Invariant(history)
{
    private readonly Dictionary<long, int> _epochs = [];

    public override void Received(SimulatedNode node, RaftMessage request)
    {
        switch (request)
        {
            case RaftFetchRequest fetch: _epochs[fetch.CorrelationId] = fetch.Epoch; break;
            case RaftFetchSnapshotRequest fetch: _epochs[fetch.CorrelationId] = fetch.Epoch; break;
        }
    }

    public override void Sending(SimulatedNode node, RaftMessage message)
    {
        if (message is not (RaftFetchResponse or RaftFetchSnapshotResponse)) return;
        var response = (RaftResponse)message;
        if (!_epochs.Remove(response.CorrelationId, out var epoch)) return;
        Check(response.Error != RaftError.None
            || response.Epoch == epoch, $"The leader {node.Id} of epoch {response.Epoch} serves a fetch of epoch {epoch}.");
    }
}
