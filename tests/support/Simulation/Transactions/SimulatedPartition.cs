using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Simulation.Transactions;

/// <summary>A partition whose log is a list and whose producer state is the broker's own.</summary>
internal sealed class SimulatedPartition(SeededBug bug, Func<long> wallClockMs)
{
    private readonly List<Entry> _log = [];
    private ProducerStates _states = new();

    public long FirstUnstableOffset => _states.FirstUnstableOffset;

    public int Length => _log.Count;

    public VerificationGuard? BeginVerification(ProducerClaim claim, int sequence, bool startsAtZero) =>
        _states.BeginVerification(claim.ProducerId, claim.ProducerEpoch, sequence, startsAtZero, 0);

    public ProducerVerdict Append(ProducerClaim claim, int sequence, int value, VerificationGuard? guard)
    {
        ProducerBatch batch = new(claim.ProducerId, claim.ProducerEpoch, sequence, sequence, _log.Count, _log.Count, 0, true, null);
        AppendOrigin origin = bug == SeededBug.ForgetsSequences ? AppendOrigin.Coordinator : AppendOrigin.Client;
        bool mustVerify = bug != SeededBug.NobodyVerifies;
        ProducerVerdict verdict = _states.Check(batch, new ProducerChecks(origin, mustVerify, guard), out _);
        if (verdict == ProducerVerdict.StaleEpoch && bug == SeededBug.OldEpochsMayWrite) verdict = ProducerVerdict.Accepted;
        if (verdict == ProducerVerdict.Accepted) Add(new Entry(batch, value));
        return verdict;
    }

    public ProducerVerdict Mark(WriteMarkers markers)
    {
        ProducerBatch batch = new(
            markers.Producer.ProducerId, markers.Producer.ProducerEpoch, -1, -1, _log.Count, _log.Count, wallClockMs(), true,
            new EndMarker(!markers.IsCommit, markers.CoordinatorEpoch));
        short version = bug == SeededBug.LateMarkersCount ? (short)0 : markers.TransactionVersion;
        ProducerVerdict verdict = _states.Check(batch, new ProducerChecks(AppendOrigin.Coordinator, MarkerVersion: version), out _);
        if (verdict == ProducerVerdict.Accepted) Add(new Entry(batch, 0));
        return verdict;
    }

    /// <summary>The broker of the partition is killed and reads its log again; what it only knew in memory is gone.</summary>
    public void Restart()
    {
        _states = new ProducerStates();
        foreach (Entry entry in _log) Track(entry);
    }

    /// <summary>Restarts with a shorter log. Returns the lost records, and the producers whose first lost marker was an abort.</summary>
    public (int[] Values, long[] Aborted) LoseTail(int length)
    {
        List<Entry> lost = _log[length..];
        _log.RemoveRange(length, lost.Count);
        Restart();
        return (
            lost.ToArray(static entry => entry.Value),
            lost.Where(static entry => entry.Batch.Marker is not null).DistinctBy(static entry => entry.Batch.ProducerId)
                .Where(static entry => entry.Batch.Marker!.Value.IsAbort).ToArray(static entry => entry.Batch.ProducerId));
    }

    public IEnumerable<LoggedProducer> Producers(TopicPartition name) => _states.Producers.Select(each =>
        new LoggedProducer(name, each.ProducerId, each.ProducerEpoch, each.CoordinatorEpoch, each.TransactionFirstOffset, each.LastOffset));

    public bool HasMarkerSince(long producerId, long timestampMs) => _log
        .Where(entry => entry.Batch.Marker is not null && entry.Batch.ProducerId == producerId)
        .Select(entry => entry.Batch.MaxTimestampMs >= timestampMs).LastOrDefault();

    /// <summary>What a consumer of committed records gets in the end.</summary>
    public IEnumerable<int> Committed() => Replay().Committed;

    /// <summary>The records of each producer that no marker follows.</summary>
    public Dictionary<long, List<int>> Open() => Replay().Open;

    private (List<int> Committed, Dictionary<long, List<int>> Open) Replay()
    {
        Dictionary<long, List<int>> open = [];
        List<int> committed = [];
        foreach (Entry entry in _log)
        {
            if (entry.Batch.Marker is not { } marker)
            {
                if (!open.TryGetValue(entry.Batch.ProducerId, out List<int>? values)) open.Add(entry.Batch.ProducerId, values = []);
                values.Add(entry.Value);
            }
            else if (open.Remove(entry.Batch.ProducerId, out List<int>? values) && !marker.IsAbort)
            {
                committed.AddRange(values);
            }
        }

        return (committed, open);
    }

    private void Add(Entry entry)
    {
        _log.Add(entry);
        Track(entry);
    }

    private void Track(Entry entry)
    {
        if (_states.Apply(entry.Batch) is { } completed) _states.Complete(completed);
        _states.HighWatermarkMovedTo(entry.Batch.LastOffset + 1);
    }

    private readonly record struct Entry(ProducerBatch Batch, int Value);
}
