using System.Runtime.CompilerServices;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Limits;

/// <summary>
/// Runs the costly steps of authentication (signatures, password hashes, parsing of tokens) in arrival order on a few pool threads.
/// Unauthenticated peers therefore cannot occupy the socket threads or more than half of the processors. <c>await queue</c> moves the code
/// up to its next wait into the queue. A connection has at most one step here.
/// </summary>
public sealed class AuthenticationQueue : INotifyCompletion, IThreadPoolWorkItem
{
    // Some tenths of a second of signatures.
    private const int BacklogSteps = 64;

    private readonly int _threadsMax = Math.Max(1, MemoryPlan.OfProcess.Processors / 2);
    private readonly Queue<Action> _steps = [];
    private int _threads;

    public bool IsCompleted => false;

    /// <summary>Whether connections are waiting for this node rather than for their peers.</summary>
    internal bool HasBacklog
    {
        get
        {
            lock (_steps) return _steps.Count >= BacklogSteps;
        }
    }

    public AuthenticationQueue GetAwaiter() => this;

    public void GetResult()
    {
        // Awaiting only changes the thread.
    }

    public void OnCompleted(Action continuation)
    {
        lock (_steps)
        {
            _steps.Enqueue(continuation);
            if (_threads == _threadsMax) return;
            _threads++;
        }

        Workers.Queue(this);
    }

    // Runs one step per work item, so that other work in the pool is not starved.
    void IThreadPoolWorkItem.Execute()
    {
        Action? step;
        lock (_steps)
        {
            if (!_steps.TryDequeue(out step))
            {
                _threads--;
                return;
            }
        }

        step();
        Workers.Queue(this);
    }
}
