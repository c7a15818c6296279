using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// Detects that the leader's process has died: connections that break and are then refused show this long before the fetch timeout does. It
/// is treated like the EndQuorumEpoch that a stopping leader sends, and only starts a pre-vote, which voters that still reach the leader
/// reject. Used on the driver's thread only.
/// </summary>
internal sealed class LeaderWatch(int localId)
{
    private const int FailuresMin = 3;
    private const long FailureWindowMs = 60;
    private const int DoublingsMax = 5;

    private int _failures;
    private int _alarms;
    private long _firstFailureMs;

    /// <summary>Records the outcome of a fetch.</summary>
    /// <param name="fetch">The request.</param>
    /// <param name="response">Its response, or a Disconnected error if there was none.</param>
    /// <param name="node">The core.</param>
    /// <returns>An EndQuorumEpoch request on behalf of the leader; null while the leader may still be alive.</returns>
    public RaftEndQuorumEpochRequest? Note(RaftFetchRequest fetch, RaftMessage response, RaftNode node, long nowMs)
    {
        if (response is not RaftFetchResponse { Error: RaftError.Disconnected })
        {
            _failures = _alarms = 0;
            return null;
        }

        if (fetch.Destination != node.LeaderId) return null;
        if (_failures++ == 0) _firstFailureMs = nowMs;
        // Back off, so that a node which alone cannot reach the leader does not keep starting elections.
        if (_failures < FailuresMin || nowMs - _firstFailureMs < FailureWindowMs << Math.Min(_alarms, DoublingsMax)) return null;
        _failures = 0;
        _alarms++;
        // All nodes use the same order of successors, so that they do not become candidates at the same time.
        return new RaftEndQuorumEpochRequest(0, fetch.Destination, localId, node.Epoch, node.Voters.KeysExcept(fetch.Destination));
    }
}
