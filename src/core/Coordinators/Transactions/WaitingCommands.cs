using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Transactions;

/// <summary>
/// Commands that arrived while the markers of a transactional id were being written, in order of arrival. Once the markers are written they
/// run again, one at a time per id.
/// </summary>
internal sealed class WaitingCommands
{
    private readonly Dictionary<string, LinkedList<WaitingCommand>> _byId = new(StringComparer.Ordinal);
    private readonly PriorityQueue<WaitingCommand, long> _byTime = new();
    private readonly HashSet<string> _free = new(StringComparer.Ordinal);

    /// <summary>When the next one is due: at once when an id is free.</summary>
    public long DeadlineMs => _free.Count > 0 ? 0 : _byTime.TryPeek(out _, out long untilMs) ? untilMs : long.MaxValue;

    public void Add(WaitingCommand command)
    {
        if (!_byId.TryGetValue(command.TransactionalId, out LinkedList<WaitingCommand>? waiting))
        {
            _byId.Add(command.TransactionalId, waiting = []);
        }

        waiting.AddLast(command);
        _byTime.Enqueue(command, command.UntilMs);
    }

    /// <summary>The markers of an id are written.</summary>
    public void Free(string transactionalId)
    {
        if (_byId.ContainsKey(transactionalId)) _free.Add(transactionalId);
    }

    /// <summary>Runs the first command of every free id, and fails the commands that have timed out.</summary>
    public void Run(ShardStep step, HashSet<string> touched)
    {
        foreach (string transactionalId in _free.ToArray())
        {
            if (_byId.TryGetValue(transactionalId, out LinkedList<WaitingCommand>? waiting) && touched.Add(transactionalId))
            {
                Take(waiting.First!.Value).Run(step);
            }
        }

        while (_byTime.TryPeek(out WaitingCommand? command, out long untilMs) && (command.IsTaken || untilMs <= step.NowMs))
        {
            _byTime.Dequeue();
            if (!command.IsTaken) Take(command).Refuse(step, ErrorCode.ConcurrentTransactions);
        }

        _free.RemoveWhere(id => !_byId.ContainsKey(id));
    }

    public void RefuseAll(ShardStep step, ErrorCode error)
    {
        foreach (WaitingCommand command in _byId.Values.SelectMany(static waiting => waiting)) command.Refuse(step, error);
        _byId.Clear();
        _byTime.Clear();
        _free.Clear();
    }

    private WaitingCommand Take(WaitingCommand command)
    {
        LinkedList<WaitingCommand> waiting = _byId[command.TransactionalId];
        waiting.Remove(command);
        if (waiting.Count == 0) _byId.Remove(command.TransactionalId);
        command.IsTaken = true;
        return command;
    }
}

/// <summary>One of <see cref="WaitingCommands"/>.</summary>
/// <param name="transactionalId">The id that has to be free.</param>
/// <param name="untilMs">Monotonic time at which it is refused with CONCURRENT_TRANSACTIONS.</param>
/// <param name="run">Tries again.</param>
/// <param name="refuse">Responds with an error.</param>
internal sealed class WaitingCommand(
    string transactionalId, long untilMs, Action<ShardStep> run, Action<ShardStep, ErrorCode> refuse)
{
    public string TransactionalId => transactionalId;

    public long UntilMs => untilMs;

    public Action<ShardStep> Run => run;

    public Action<ShardStep, ErrorCode> Refuse => refuse;

    /// <summary>Whether it has run or was refused.</summary>
    public bool IsTaken { get; set; }
}
