using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Tiering;

namespace KafkaCompatBroker.Broker.Partitions.Remote;

/// <summary>Ends the wait of a tiered leader whose log may end too early; see <see cref="PartitionState.AwaitsRemoteEnd"/>.</summary>
internal sealed class RemoteEndWait(PartitionState state, PartitionWriter writer)
{
    public ReplicaRole Role
    {
        get
        {
            lock (state.Lock)
            {
                bool leads = state.Replica.IsLeader && !state.HasLostLeadership && state.Abandoned == ErrorCode.None;
                return new(leads ? state.Replica.LeaderEpoch : -1, state.Replica.IsHighWatermarkKnown, leads && state.AwaitsRemoteEnd);
            }
        }
    }

    /// <inheritdoc cref="IHostedReplica.Resume"/>
    public bool Resume(int leaderEpoch, Action<PartitionLog> restore) => writer.Exclusive(() =>
    {
        if (Role is not { AwaitsRemoteEnd: true } role || role.LeaderEpoch != leaderEpoch) return false;
        PartitionLog log = state.Log;
        bool isRestored = false;
        lock (state.Lock) state.IsRestoring = true;
        try
        {
            restore(log);
            return isRestored = true;
        }
        finally
        {
            // A restore that meets a full disk has emptied the log already.
            lock (state.Lock)
            {
                state.IsRestoring = false;
                state.Replica.Open(log.LogStartOffset, log.LogEndOffset, log.HighWatermark);
                state.Replica.Appended(log.LogEndOffset, bytes: 0);
                if (isRestored) state.ResumedLeaderEpoch = leaderEpoch;
                state.PublishOffsets();
            }
        }
    });
}
