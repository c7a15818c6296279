using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Simulation.Transactions;

/// <summary>
/// A transactional producer that follows the rules of real ones. It commits only what was acknowledged, retries requests whose responses
/// are lost, starts over after an error, and stops for good when it is fenced. Its requests may arrive a second time, much later. With
/// version 2 it gets a new epoch with every transaction. With version 1 it adds its partitions itself and keeps its epoch, so it relies on
/// its EndTxn not arriving again during its next transaction; KIP-890 fixes that for version 2 only.
/// </summary>
internal sealed class SimulatedProducer(SimulatedCluster cluster, string transactionalId, bool bumpsEpochs)
{
    /// <summary>No producer asks for a longer timeout, in milliseconds.</summary>
    public const int TimeoutMaxMs = 6_000;

    private readonly HashSet<int> _added = [];
    private readonly Random _random = cluster.Random;
    private ProducerClaim? _claim;
    private Dictionary<int, int> _sequences = [];
    private SimulatedTransaction? _transaction;
    private Action? _pendingCall;

    /// <summary>Another producer took the id over.</summary>
    public bool IsFenced { get; private set; }

    public void Act()
    {
        if (_pendingCall is { } asking)
        {
            asking();
        }
        else if (IsFenced)
        {
            return;
        }
        else if (_random.Next(60) == 0)
        {
            StartOver();
        }
        else if (_claim is not { } claim)
        {
            Init();
        }
        else if (_transaction is not { } transaction)
        {
            Begin();
        }
        else if (transaction.Unwritten.TryPeek(out (int Partition, int Value) record))
        {
            AddOrWrite(claim, transaction, record);
        }
        else
        {
            End(claim, transaction);
        }
    }

    /// <summary>
    /// Half of the producers run on the machine that has lost power. So does each whose epoch the coordinator has yet to reach, because
    /// nothing on the node can tell it from the next producer that gets that epoch.
    /// </summary>
    public void AfterPowerCut()
    {
        bool isAhead = _claim is { } claim && cluster.Run.Shard.Find(transactionalId) is { } state
            && claim.ProducerId == state.ProducerId && claim.ProducerEpoch > state.ProducerEpoch;
        if (_random.Next(2) == 0 || isAhead || _claim is null || _transaction?.IsCommit is not null) StartOver();
        else _pendingCall = null;
    }

    private static bool IsPassing(ErrorCode error) => error is ErrorCode.ConcurrentTransactions or ErrorCode.NotCoordinator;

    /// <summary>The process dies; its successor knows nothing.</summary>
    private void StartOver()
    {
        _claim = null;
        _transaction = null;
        _pendingCall = null;
        _added.Clear();
    }

    private void Init()
    {
        TestReply<ProducerResult> reply = cluster.Run.Init(transactionalId, timeoutMs: _random.Next(1_000, TimeoutMaxMs));
        Await(reply, response =>
        {
            if (response.Error != ErrorCode.None) return;
            _sequences = [];
            Use(response);
        });
    }

    private void Begin()
    {
        _transaction = new SimulatedTransaction(transactionalId);
        for (int i = _random.Next(1, 5); i > 0; i--)
        {
            _transaction.Unwritten.Enqueue((_random.Next(cluster.Partitions.Length), cluster.NextValue()));
        }

        cluster.Transactions.Add(_transaction);
    }

    private void AddOrWrite(ProducerClaim claim, SimulatedTransaction transaction, (int Partition, int Value) record)
    {
        if (bumpsEpochs || _added.Contains(record.Partition))
        {
            Write(claim, transaction, record);
            return;
        }

        Await(cluster.Run.Add(claim, 0, new TopicPartition("t", record.Partition)), response =>
        {
            if (response.Error == ErrorCode.None)
            {
                _added.Add(record.Partition);
            }
            else if (!IsPassing(response.Error))
            {
                Refused(response.Error);
            }
        });
    }

    private void Write(ProducerClaim claim, SimulatedTransaction transaction, (int Partition, int Value) record)
    {
        int sequence = _sequences.GetValueOrDefault(record.Partition);
        if (_random.Next(10) == 0) cluster.Later(() => Produce(claim, record, sequence, static _ => { }));
        transaction.Values.Add((record.Partition, record.Value));
        if (_random.Next(15) == 0) return;

        bool isLost = _random.Next(15) == 0;
        _pendingCall = () =>
        {
            if (_random.Next(100) == 0) _pendingCall = null;
        };
        Produce(claim, record, sequence, outcome =>
        {
            // A producer that timed out has retried already.
            if (_transaction != transaction || !transaction.Unwritten.TryPeek(out (int Partition, int Value) awaited) || awaited != record)
            {
                return;
            }

            _pendingCall = null;
            if (isLost) return;
            if (outcome is ProducerVerdict.Accepted or ProducerVerdict.Duplicate)
            {
                transaction.Unwritten.Dequeue();
                _sequences[record.Partition] = sequence + 1;
            }
            else if (outcome is ProducerVerdict.StaleEpoch)
            {
                IsFenced = true;
            }
            else if (outcome is not null)
            {
                StartOver();
            }
        });
    }

    /// <summary>The whole path of a Produce request; a null verdict makes the client retry.</summary>
    private void Produce(ProducerClaim claim, (int Partition, int Value) record, int sequence, Action<ProducerVerdict?> done)
    {
        SimulatedPartition partition = cluster.Partitions[record.Partition];
        VerificationGuard? guard = partition.BeginVerification(claim, sequence, startsAtZero: bumpsEpochs);
        if (guard is null || cluster.Bug == SeededBug.NobodyVerifies)
        {
            done(partition.Append(claim, sequence, record.Value, guard));
            return;
        }

        TopicPartition name = new("t", record.Partition);
        void Verified(ErrorCode? error)
        {
            if (error is null || IsPassing(error.Value))
            {
                done(null);
            }
            else if (error != ErrorCode.None)
            {
                done(error == ErrorCode.ProducerFenced ? ProducerVerdict.StaleEpoch : ProducerVerdict.NotVerified);
            }
            else
            {
                cluster.Later(() => done(partition.Append(claim, sequence, record.Value, guard)));
            }
        }

        if (bumpsEpochs)
        {
            cluster.When(cluster.Run.Add(claim, 2, name), response => Verified(response?.Error));
        }
        else
        {
            cluster.When(
                cluster.Run.Verify(claim, name),
                response => Verified(response is { Missing.Count: > 0 } ? ErrorCode.TransactionAbortable : response?.Error));
        }
    }

    private void End(ProducerClaim claim, SimulatedTransaction transaction)
    {
        transaction.IsCommit ??= _random.Next(3) > 0;
        bool isCommit = transaction.IsCommit.Value;
        transaction.HasAskedForCommit |= isCommit;
        if (_random.Next(8) == 0) EndAgain(claim, isCommit);
        bool isLost = _random.Next(8) == 0;
        Await(cluster.Run.End(claim, isCommit, bumpsEpochs), response =>
        {
            if (isLost || IsPassing(response.Error)) return;

            if (response.Error == ErrorCode.None)
            {
                transaction.Outcome = isCommit;
                Use(response);
            }
            else
            {
                Refused(response.Error);
            }
        });
    }

    private void EndAgain(ProducerClaim claim, bool isCommit)
    {
        if (bumpsEpochs)
        {
            cluster.Later(() => cluster.Run.End(claim, isCommit, bumpsEpoch: true));
        }
        else
        {
            cluster.Run.End(claim, isCommit, bumpsEpoch: false);
        }
    }

    private void Refused(ErrorCode error)
    {
        IsFenced = error == ErrorCode.ProducerFenced;
        StartOver();
    }

    private void Use(ProducerResult response)
    {
        ProducerClaim next = new(transactionalId, response.ProducerId, response.ProducerEpoch);
        if (_claim != next) _sequences = [];
        _claim = next;
        _transaction = null;
        _added.Clear();
    }

    /// <summary>Does nothing else until the response arrives; a response that the coordinator lost does not count.</summary>
    private void Await(TestReply<ProducerResult> reply, Action<ProducerResult> then) => _pendingCall = () =>
    {
        if (!reply.IsSettled) return;

        _pendingCall = null;
        if (!reply.IsLost) then(reply.Response!);
    };
}

/// <summary>What one producer tried to write in one transaction, and the acknowledged outcome.</summary>
internal sealed class SimulatedTransaction(string transactionalId)
{
    public string TransactionalId => transactionalId;

    /// <summary>A power failure has taken a part of it after its commit, or its start and all records that it had written.</summary>
    public bool MayBeIncomplete { get; set; }

    /// <summary>A power failure has taken its abort marker, and has left a later commit of the same epoch prepared.</summary>
    public bool MayBeTakenForCommit { get; set; }

    public Queue<(int Partition, int Value)> Unwritten { get; } = new();

    public HashSet<(int Partition, int Value)> Values { get; } = [];

    public bool? IsCommit { get; set; }

    public bool HasAskedForCommit { get; set; }

    /// <summary>True: commit acknowledged; false: abort acknowledged; null: not known.</summary>
    public bool? Outcome { get; set; }
}
