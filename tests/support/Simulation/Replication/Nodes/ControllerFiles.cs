using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>
/// The log directory of a controller, from which the product's startup finds out what has happened to it. Its batches have the right
/// offsets and epochs, but their records are placeholders.
/// </summary>
internal sealed class ControllerFiles(Timeline timeline)
{
    private readonly NodeClock _clock = new(timeline);

    public SimulatedDisk Disk { get; } = new(ClusterSettings.Directory, new SimulatedProcess(), () => timeline.NowMs);

    public MetadataLog Log { get; private set; } = null!;

    public RaftLogState Start(RaftOptions raft, VoterSet voters)
    {
        Disk.CloseAll();
        LogStore store =
            LogStore.Open(new() { Directories = [Disk.Root] }, _clock, NullLogger.Instance, _ => Disk, _ => new SimulatedLane());
        try
        {
            Log = MetadataLog.Open(new() { Raft = raft, StaticVoters = voters }, store, store.Directories[0], _clock, NullLogger.Instance);
        }
        catch (QuorumException refusal)
        {
            throw new InvariantViolation("UndamagedControllerStarts", refusal.Message);
        }

        return Log.RaftLog.Load();
    }

    public void Write(Ready ready, bool isOnlyVoter)
    {
        if (ready.TruncateTo is { } cut) Log.RaftLog.TruncateTo(cut);
        if (ready.Entries.Count == 0) return;
        Log.RaftLog.Append([.. ready.Entries.Select(entry => entry.Control is null ? entry with { Bytes = Encode(entry) } : entry)]);
        Log.RaftLog.Flush();
        Log.RaftLog.NoteSynced(isOnlyVoter);
    }

    private byte[] Encode(RaftEntry entry)
    {
        (IMessage, short) placeholder = (new NoOpRecord(), 0);
        return ProposedBatch.Encode([.. Enumerable.Repeat(placeholder, entry.RecordCount)], atomic: true, _clock.WallMs)[0].Bytes;
    }
}
