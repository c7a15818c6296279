using System.Runtime.CompilerServices;

namespace KafkaCompatBroker.Threading;

/// <summary>
/// The synchronization context that an awaiter captures in a host, so that .NET hands it every continuation instead of queuing any. It is
/// current only during the registration: a thread that has one would send the continuations of libraries to the pool.
/// </summary>
internal sealed class Continuations : SynchronizationContext
{
    private static readonly Continuations Instance = new();

    /// <param name="isAlwaysInline">As in .NET: a value task continues even on a thread that has a context, and a task does not.</param>
    public static void Register<TAwaiter>(TAwaiter awaiter, Action continuation, bool isAlwaysInline)
        where TAwaiter : ICriticalNotifyCompletion
    {
        if (Workers.UsesRuntimePool)
        {
            awaiter.UnsafeOnCompleted(continuation);
            return;
        }

        SynchronizationContext? before = Current;
        SetSynchronizationContext(Instance);
        try
        {
            // .NET would throw an exception of the registration again on its pool, which ends the host's process.
            Workers.RetryWithoutMemory(
                static call => call.awaiter.UnsafeOnCompleted(Wrap(call.continuation, call.isAlwaysInline, Supervisor.Current)),
                (awaiter, continuation, isAlwaysInline));
        }
        finally
        {
            SetSynchronizationContext(before);
        }
    }

    public override void Post(SendOrPostCallback d, object? state) => d(state);

    private static Action Wrap(Action continuation, bool isAlwaysInline, Supervisor supervisor) => () =>
    {
        // With this class's context, the task has completed during the registration.
        SynchronizationContext? current = Current;
        bool isInline = current is null || (isAlwaysInline && current != Instance);
        SetSynchronizationContext(null);
        try
        {
            if (isInline && RuntimeHelpers.TryEnsureSufficientExecutionStack()) continuation();
            else Workers.Queue(static work => work(), continuation);
        }
        catch (OutOfMemoryException cause)
        {
            // The method could not even store its exception, so its task never ends. .NET would end the process for that.
            supervisor.Fail(cause);
        }

        SetSynchronizationContext(current);
    };
}
