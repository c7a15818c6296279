namespace KafkaCompatBroker.Threading;

/// <summary>
/// Admits a limited number of callers at a time, in order. Unlike <see cref="SemaphoreSlim"/>, its limit may change, and a waiter
/// continues on the thread that admits it, which the simulation depends on.
/// </summary>
public sealed class AsyncGate(Func<int> limit)
{
    private readonly Queue<TaskCompletionSource> _waiting = new();
    private int _inside;

    public async Task<Pass> EnterAsync(CancellationToken cancellation)
    {
        TaskCompletionSource admitted = new();
        lock (_waiting)
        {
            if (_waiting.Count == 0 && _inside < limit())
            {
                _inside++;
                return new Pass(this);
            }

            _waiting.Enqueue(admitted);
        }

        using (cancellation.UnsafeRegister(_ => admitted.TrySetCanceled(cancellation), null)) await admitted.Task.WithoutHostPool();
        return new Pass(this);
    }

    private void Exit()
    {
        while (true)
        {
            TaskCompletionSource? next;
            lock (_waiting)
            {
                if (--_inside >= limit() || !_waiting.TryDequeue(out next)) return;
                _inside++;
            }

            if (next.TrySetResult()) return;
        }
    }

    public readonly struct Pass(AsyncGate gate) : IDisposable
    {
        public void Dispose() => gate.Exit();
    }
}
