namespace KafkaCompatBroker.Threading;

/// <summary>
/// Stops one node when an exception that nobody expected ends a thread, a timer or a task of it, or interrupts a change of its state.
/// Work belongs to the supervisor of the code that started it. Thread-safe.
/// </summary>
public sealed class Supervisor
{
    private static readonly AsyncLocal<Supervisor?> OfFlow = new();

    private ExecutionContext? _context;
    private volatile Action<Exception>? _stop;
    private volatile Action<string, Exception>? _log;
    private Exception? _failure;
    private volatile bool _isStopping;

    /// <param name="stop">Stops the node as if it had been killed. It is called once, perhaps under locks, and must not block.</param>
    /// <param name="log">Logs a failure of the named work that the node survives.</param>
    public Supervisor(Action<Exception> stop, Action<string, Exception> log, TimeProvider time)
    {
        (_stop, _log, Failing) = (stop, log, new(time));
        IsInHostOfNodes = !Workers.UsesRuntimePool;

        // The executable has one node, and saves the cost of an execution context.
        if (Workers.HostContext is not { } empty) OfProcess = this;
        else ExecutionContext.Run(empty, _ => CaptureContext(), null);
    }

    private Supervisor()
    {
    }

    /// <summary>For work outside any node: that of tools and simulations, and what the nodes of a process share.</summary>
    public static Supervisor None { get; } = new();

    public static Supervisor Current => OfProcess ?? OfFlow.Value ?? None;

    /// <summary>Set by the executable, which exits in place of stopping the parts of its node. It does not return.</summary>
    public static Action<Exception>? EndProcess { get; set; }

    /// <summary>What has stopped the node; null while its memory can be trusted.</summary>
    public Exception? Failure => Volatile.Read(ref _failure);

    /// <summary>Null outside a node.</summary>
    public FailingWork? Failing { get; }

    /// <summary>Called with the name of each of the <see cref="FaultPoints"/> that the node passes. It may throw.</summary>
    public Action<string>? Injector { get; set; }

    internal bool IsStopping => _isStopping;

    private static Supervisor? OfProcess { get; set; }

    private static bool IsInHostOfNodes { get; set; }

    /// <summary>Creates a background thread whose failure stops the node. The caller starts it.</summary>
    public Thread NewThread(string name, Action work) => new(() => Run(work)) { IsBackground = true, Name = name };

    /// <summary>Starts a timer whose failure stops the node.</summary>
    public ITimer StartTimer(TimeProvider time, Action work, TimeSpan dueTime, TimeSpan period) =>
        time.CreateTimer(_ => Run(work), null, dueTime, period);

    /// <summary>Runs work of this node at the top of a thread. An exception stops the node, and does not leave this method.</summary>
    public void Run(Action work)
    {
        try
        {
            if (_context is null) work();
            else ExecutionContext.Run(_context, static work => ((Action)work!)(), work);
            if (FaultPoints.AreEnabled) Injector?.Invoke($"end of work on {Thread.CurrentThread.Name}");
        }
        catch (Exception cause) when (this != None || IsInHostOfNodes)
        {
            Fail(cause);
        }
    }

    /// <summary>Makes a call from outside the node, so that the work which it starts belongs to this supervisor.</summary>
    public T Enter<T>(Func<T> call)
    {
        if (_context is null) return call();
        T? result = default;
        ExecutionContext.Run(_context, _ => result = call(), null);
        return result!;
    }

    /// <summary>Stops the node. From this call on its logs write nothing, even if the heap is full.</summary>
    public void Fail(Exception cause)
    {
        bool isFirst = this != None && Interlocked.CompareExchange(ref _failure, cause, null) is null;
        EndProcess?.Invoke(cause);
        if (isFirst && _stop is { } stop) Workers.RetryWithoutMemory(stop, cause);
    }

    /// <summary>From now on the parts of the node are disposed, which fails the tasks that still use them. That is no fault.</summary>
    public void BeginStop() => _isStopping = true;

    /// <summary>Lets go of a node that has stopped: a timer that outlives it must not keep it in memory.</summary>
    public void EndStop() => (_stop, _log) = (null, null);

    /// <summary>Logs an unexpected failure that the node survives, at most once a minute.</summary>
    public void Log(string work, Exception cause)
    {
        if (!_isStopping && Failing?.ShouldLog(work, cause.GetType().Name) == true) _log?.Invoke(work, cause);
    }

    private void CaptureContext()
    {
        OfFlow.Value = this;
        _context = ExecutionContext.Capture();
    }
}
