using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Simulation.Transactions;

/// <summary>
/// Producers, a coordinator and partitions in one thread. Responses get lost, requests and markers arrive late and twice, coordinators and
/// partitions are killed at any step, and appends fail. Everything follows from the seed.
/// </summary>
internal sealed class SimulatedCluster
{
    /// <summary>Acts of a history.</summary>
    public const int Acts = 1_500;

    // The longest timeout of a producer, a retry of the abort, a repetition of its markers, and a little more.
    private const int StuckAfterMs = SimulatedProducer.TimeoutMaxMs + 1_000 + 5_000 + 500;

    private readonly List<Action> _later = [];
    private readonly List<(ITestReply Reply, Action Then)> _waiting = [];
    private readonly HashSet<(ProducerClaim Producer, int CoordinatorEpoch, long DecidedMs)> _delivering = [];
    private readonly string[] _ids = ["a", "a", "b", "c"];
    private readonly SimulatedProducer[] _producers;
    private int _lastValue;

    /// <param name="seed">Everything follows from it.</param>
    /// <param name="bug">A bug that the run has on purpose.</param>
    /// <param name="killedInStep">The step of the coordinator in which it is killed, besides those that chance picks; 0 for none.</param>
    /// <param name="isKilledBehindTheLog">It is killed when the records of that step are in the log.</param>
    public SimulatedCluster(int seed, SeededBug bug, int killedInStep = 0, bool isKilledBehindTheLog = false)
    {
        Random = new Random(seed);
        Bug = bug;
        Run = new ShardRun(new TransactionSettings { ConcurrentWaitMs = 200, AbortIntervalMs = 500 })
        {
            RespondsAfterFailedAppend = bug == SeededBug.AnswersBeforeTheLog,
            IgnoresDeadlines = bug == SeededBug.NobodyWatchesTheClock,
            KilledInStep = killedInStep,
            IsKilledBehindTheLog = isKilledBehindTheLog,
        };
        Partitions = [.. Enumerable.Range(0, 3).Select(_ => new SimulatedPartition(bug, () => Run.WallClockMs))];
        // Half of the histories come to the last epochs of their producer ids.
        foreach (string id in seed % 2 == 0 ? _ids.Distinct() : [])
        {
            Run.Step(step => step.Write(UsedUp(id, step.WallClockMs, epochsLeft: seed % 12).ToRecord(TransactionState.EpochBumpVersion)));
        }

        // Two producers share an id: one of them becomes a zombie again and again.
        _producers = [.. _ids.Select(NewProducer)];
    }

    /// <summary>A single node, which also loses power.</summary>
    public static SimulatedCluster WithPowerCuts(int seed, SeededBug bug)
    {
        SimulatedCluster cluster = new(seed, bug);
        cluster.PowerCuts = new(cluster);
        return cluster;
    }

    public PowerCuts? PowerCuts { get; private set; }

    public Random Random { get; }

    public SeededBug Bug { get; }

    public ShardRun Run { get; }

    public SimulatedPartition[] Partitions { get; }

    public List<SimulatedTransaction> Transactions { get; } = [];

    public int NextValue() => ++_lastValue;

    public void Later(Action action) => _later.Add(action);

    /// <summary>Calls back with the response when it arrives, or with null when it is lost.</summary>
    public void When<TResult>(TestReply<TResult> reply, Action<TResult?> then)
        where TResult : class => _waiting.Add((reply, () => then(reply.IsLost ? null : reply.Response)));

    /// <summary>Runs the history; gives the first invariant that it breaks, null when it keeps all.</summary>
    public string? Play(int acts = Acts)
    {
        for (int act = 0; act < acts; act++)
        {
            int index = Random.Next(_producers.Length);
            if (_producers[index].IsFenced && Random.Next(10) == 0) _producers[index] = NewProducer(_ids[index]);
            _producers[index].Act();
            Disturb();
            Work(Random.Next(3));
        }

        Run.FailsToAppend = false;
        for (int waitedMs = 0; waitedMs < StuckAfterMs; waitedMs += 100)
        {
            Work(int.MaxValue);
            Run.Advance(100);
        }

        Work(int.MaxValue);
        return Problem() ?? PowerCuts?.Problem;
    }

    private SimulatedProducer NewProducer(string id) => new(this, id, bumpsEpochs: Random.Next(2) == 0);

    private void Disturb()
    {
        if (PowerCuts is { } cuts) DisturbNode(cuts);
        Run.FailsToAppend = Random.Next(40) == 0;
        if (Random.Next(120) == 0) Reload();
        if (Random.Next(150) == 0) Partitions[Random.Next(Partitions.Length)].Restart();
        Run.Advance(Random.Next(100) == 0 ? 3_000 : Random.Next(30));
    }

    private void DisturbNode(PowerCuts cuts)
    {
        if (Random.Next(12) == 0) cuts.SyncOneLog();
        if (Random.Next(50) != 0) return;
        Run.FailsToAppend = false;
        _later.Clear();
        _waiting.Clear();
        _delivering.Clear();
        if (Random.Next(3) == 0)
        {
            cuts.Kill();
            return;
        }

        cuts.Cut();
        foreach (SimulatedProducer producer in _producers) producer.AfterPowerCut();
    }

    private void Reload()
    {
        Run.FailsToAppend = false;
        if (Random.Next(2) == 0)
        {
            Run.Reload();
        }
        else
        {
            Run.Kill();
        }

        if (Bug == SeededBug.ForgetsPrepared)
        {
            Run.Markers.Clear();
            Run.IgnoresMarkers = true;
        }
    }

    private void Work(int count)
    {
        while (Run.Markers.TryDequeue(out WriteMarkers? markers))
        {
            if (!Run.IgnoresMarkers && _delivering.Add((markers.Producer, markers.CoordinatorEpoch, markers.DecidedMs)))
            {
                Deliver(markers);
            }
        }

        foreach ((ITestReply Reply, Action Then) wait in _waiting.ToArray())
        {
            if (wait.Reply.IsSettled && _waiting.Remove(wait)) wait.Then();
        }

        for (; count > 0 && _later.Count > 0; count--)
        {
            int at = Random.Next(_later.Count);
            Action action = _later[at];
            _later.RemoveAt(at);
            action();
        }
    }

    private void Deliver(WriteMarkers markers)
    {
        HashSet<int> left = [.. markers.Partitions.Select(static partition => partition.Partition)];
        foreach (int partition in left.ToArray()) Send(markers, partition, left);
    }

    private void Send(WriteMarkers markers, int partition, HashSet<int> left) => Later(() =>
    {
        // With version 1, only its timing distinguishes a duplicate marker from the marker of the next transaction.
        if (Random.Next(5) == 0 && markers.TransactionVersion >= TransactionState.EpochBumpVersion)
        {
            Later(() => Partitions[partition].Mark(markers));
        }

        ProducerVerdict verdict = Partitions[partition].Mark(markers);
        if (verdict == ProducerVerdict.StaleCoordinator) return;
        if (Random.Next(6) == 0)
        {
            // The response is lost, so the marker is sent again.
            Send(markers, partition, left);
            return;
        }

        if (left.Remove(partition) && (left.Count == 0 || Bug == SeededBug.CompletesTooEarly)) Finish(markers);
    });

    private void Finish(WriteMarkers markers)
    {
        if (markers.CoordinatorEpoch != Run.CoordinatorEpoch) return;

        TestReply<ProducerResult> reply = Run.Written(markers);
        if (reply.IsLost)
        {
            Later(() => Finish(markers));
        }
        else
        {
            _delivering.Remove((markers.Producer, markers.CoordinatorEpoch, markers.DecidedMs));
        }
    }

    private string? Problem()
    {
        HashSet<(int, int)> visible = [];
        for (int index = 0; index < Partitions.Length; index++)
        {
            foreach (int value in Partitions[index].Committed())
            {
                if (!visible.Add((index, value))) return $"duplicate: value {value} twice in partition {index}";
            }

            if (Partitions[index].FirstUnstableOffset >= 0)
            {
                return $"stuck: partition {index} has an open transaction at {Partitions[index].FirstUnstableOffset}";
            }
        }

        foreach (SimulatedTransaction transaction in Transactions)
        {
            int seen = transaction.Values.Count(visible.Contains);
            if (transaction.MayBeTakenForCommit) continue;
            if (transaction.Outcome == true && seen == 0 && !transaction.MayBeIncomplete)
            {
                return $"loss: no record of a committed transaction of {transaction.Values.Count}";
            }

            if (seen > 0 && (transaction.Outcome == false || !transaction.HasAskedForCommit))
            {
                return $"aborted: {seen} records of a transaction that was never committed";
            }

            if (seen > 0 && seen < transaction.Values.Count && !transaction.MayBeIncomplete)
            {
                return $"torn: {seen} of {transaction.Values.Count} records of a transaction";
            }
        }

        return null;
    }

    private TransactionState UsedUp(string id, long wallClockMs, int epochsLeft) => new()
    {
        TransactionalId = id,
        ProducerId = Run.NextProducerId++,
        ProducerEpoch = (short)(ProducerFencing.LastUsableEpoch - epochsLeft),
        TimeoutMs = SimulatedProducer.TimeoutMaxMs,
        UpdatedMs = wallClockMs,
    };
}
