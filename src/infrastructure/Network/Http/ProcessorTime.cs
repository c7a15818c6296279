using System.Diagnostics;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Http;

/// <summary>
/// How long the code of one request has run on threads, without the time in which it awaited something. The runtime reports each change of
/// a thread's execution context to an <see cref="AsyncLocal{T}"/>, so the measurement follows the request over awaits and threads.
/// </summary>
internal sealed class ProcessorTime
{
    private static readonly ThreadLocal<long> EnteredTicks = new();
    private static readonly AsyncLocal<ProcessorTime?> Current = new(OnContextChanged);

    private long _ticks;

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(0, Interlocked.Read(ref _ticks));

    public async Task<T> MeasureAsync<T>(Func<Task<T>> work)
    {
        Current.Value = this;
        try
        {
            return await work().WithoutHostPool();
        }
        finally
        {
            Current.Value = null;
        }
    }

    private static void OnContextChanged(AsyncLocalValueChangedArgs<ProcessorTime?> change)
    {
        long nowTicks = Stopwatch.GetTimestamp();
        if (change.PreviousValue is { } left) Interlocked.Add(ref left._ticks, nowTicks - EnteredTicks.Value);
        EnteredTicks.Value = nowTicks;
    }
}
