using System.Globalization;

namespace KafkaCompatBroker.Threading;

/// <summary>
/// The threads that all brokers in a host's process share. While work is queued, one more thread is always on its way to it, so work that
/// blocks delays no other work. Thread-safe.
/// </summary>
internal sealed class WorkerPool : TaskScheduler
{
    /// <summary>How long the threads of this project wait for work before they end.</summary>
    public const int IdleMsMax = 1_000;

    private const int ThreadsMax = 512;
    private const string ThreadName = "kafka-worker";

    private readonly Lock _gate = new();
    private readonly Queue<(Action Run, Supervisor Supervisor)> _queue = new();

    // The thread that became idle last is woken first, so that the others can end.
    private readonly List<ManualResetEventSlim> _idle = [];
    private int _threads;
    private bool _isWaking;

    /// <summary>The context of this project's threads: the invariant culture, and nothing of a host.</summary>
    public ExecutionContext Context { get; } = CreateContext();

    public static bool IsCurrent => Thread.CurrentThread.Name == ThreadName;

    public void Queue(Action work)
    {
        lock (_gate)
        {
            _queue.Enqueue((work, Supervisor.Current));
            WakeOne();
        }
    }

    public void Start(Thread thread) => ExecutionContext.Run(Context, static thread => ((Thread)thread!).Start(), thread);

    // .NET would drop the task, which may be the one that stops a node whose heap is full.
    protected override void QueueTask(Task task) => Workers.RetryWithoutMemory(
        static state => state.Pool.Queue(() => state.Pool.TryExecuteTask(state.Task)), (Pool: this, Task: task));

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task>? GetScheduledTasks() => null;

    // A new thread is the only way to an empty context, in which the culture can be set without changing the caller's.
    private static ExecutionContext CreateContext()
    {
        ExecutionContext? context = null;
        Thread thread = new(() =>
        {
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            context = ExecutionContext.Capture();
        });
        thread.UnsafeStart();
        thread.Join();
        return context!;
    }

    private void WakeOne()
    {
        if (_isWaking || _queue.Count == 0) return;
        if (_idle is [.., var last])
        {
            _idle.RemoveAt(_idle.Count - 1);
            last.Set();
            _isWaking = true;
        }
        else if (_threads < ThreadsMax)
        {
            try
            {
                Workers.StartShared(ThreadName, Work);
                _threads++;
                _isWaking = true;
            }
            catch (Exception cause) when (cause is OutOfMemoryException or ThreadStartException && _threads > 0)
            {
                // Another thread will get to the work.
            }
        }
    }

    private void Work()
    {
        using ManualResetEventSlim woken = new(initialState: false, spinCount: 0);
        try
        {
            do
            {
                bool isWoken = true;
                while (RunNext(woken, isWoken)) isWoken = false;
            }
            while (WaitForWork(woken));
        }
        finally
        {
            lock (_gate) _idle.Remove(woken);
        }
    }

    /// <summary>Returns false if the queue is empty. The thread then counts as idle.</summary>
    private bool RunNext(ManualResetEventSlim woken, bool isWoken)
    {
        (Action Run, Supervisor Supervisor) work;
        lock (_gate)
        {
            if (isWoken) _isWaking = false;
            if (!_queue.TryDequeue(out work))
            {
                woken.Reset();
                _idle.Add(woken);
                return false;
            }

            WakeOne();
        }

        work.Supervisor.Run(work.Run);
        ExecutionContext.Restore(Context);
        return true;
    }

    /// <summary>Returns false if the thread is to end.</summary>
    private bool WaitForWork(ManualResetEventSlim woken)
    {
        if (woken.Wait(IdleMsMax)) return true;
        lock (_gate)
        {
            if (!_idle.Remove(woken)) return true;
            _threads--;
            return false;
        }
    }
}
