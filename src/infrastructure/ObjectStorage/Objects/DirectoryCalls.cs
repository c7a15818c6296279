using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.ObjectStorage.Objects;

/// <summary>
/// Runs the file calls of a <see cref="DirectoryStore"/> on threads of their own. A mount that hangs blocks its thread for ever, so the
/// caller only waits for the call and can stop waiting.
/// </summary>
internal sealed class DirectoryCalls(string root)
{
    // Cancelled calls stay queued while the mount hangs, with their buffers.
    private const int PendingMax = 256;

    // No call moves more than a few megabytes.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    // Never disposed, because that would wait for a call that hangs. Idle threads end by themselves.
    private readonly DiskThreads _threads = new("remote-store");
    private int _pending;

    public Task RunAsync(string operation, Action call, CancellationToken cancellation) => RunAsync(
        operation,
        () =>
        {
            call();
            return true;
        },
        cancellation);

    public async Task<T> RunAsync<T>(string operation, Func<T> call, CancellationToken cancellation)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(Timeout);
        try
        {
            return await Start(operation, call, deadline.Token).WithoutHostPool();
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            string message = $"Cannot {operation} in the directory {root}: it did not respond within {Timeout.TotalSeconds} s.";
            throw new ObjectStoreException(ObjectStoreError.Retriable, message) { IsTimeout = true };
        }
    }

    private Task<T> Start<T>(string operation, Func<T> call, CancellationToken cancellation)
    {
        if (Interlocked.Increment(ref _pending) > PendingMax)
        {
            Interlocked.Decrement(ref _pending);
            return Task.FromException<T>(new ObjectStoreException(ObjectStoreError.Retriable, $"The directory {root} does not respond."));
        }

        Task<T> task = new(() => Translate(operation, call), cancellation, TaskCreationOptions.RunContinuationsAsynchronously);
        _threads.Start(() =>
        {
            try
            {
                task.RunSynchronously(TaskScheduler.Default);
            }
            catch (InvalidOperationException) when (task.IsCanceled)
            {
                // The caller stopped waiting before the call began.
            }

            Interlocked.Decrement(ref _pending);
        });
        return task.OnWorker().WaitAsync(cancellation);
    }

    private T Translate<T>(string operation, Func<T> call)
    {
        try
        {
            return call();
        }
        catch (Exception failure) when (failure is (IOException and not ObjectStoreException) or UnauthorizedAccessException)
        {
            Exception cause = failure is StorageException { InnerException: { } inner } ? inner : failure;
            ObjectStoreError error = cause is UnauthorizedAccessException or PathTooLongException
                ? ObjectStoreError.Refused : ObjectStoreError.Retriable;
            throw new ObjectStoreException(error, $"Cannot {operation} in the directory {root}: {cause.Message}");
        }
    }
}
