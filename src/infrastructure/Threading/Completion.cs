namespace KafkaCompatBroker.Threading;

/// <summary>A task source whose waiters continue on a worker, so it may be completed under a lock. Thread-safe.</summary>
public class Completion() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
{
    private Task? _onWorker;

    public new Task Task => base.Task.IsCompleted ? base.Task : _onWorker ??= base.Task.OnWorker();
}

/// <inheritdoc cref="Completion"/>
public class Completion<T>() : TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    private Task<T>? _onWorker;

    public new Task<T> Task => base.Task.IsCompleted ? base.Task : _onWorker ??= base.Task.OnWorker();
}
