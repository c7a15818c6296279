using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Copying.Stores;

/// <summary>Retries the calls to a store while it is slow, down or overloaded. Thread-safe.</summary>
/// <param name="timeoutMs">Counts once for all calls until the store responds, so one that is gone is not awaited for each object.</param>
/// <param name="stop">Ends the retries.</param>
public sealed class StoreRetries(CopyReport report, int timeoutMs, CancellationToken stop)
{
    private const long NoDeadline = long.MaxValue;

    private long _deadlineMs = NoDeadline;

    public T Read<T>(Func<T> call)
    {
        RetryPause pause = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(2));
        while (true)
        {
            try
            {
                T result = call();
                Volatile.Write(ref _deadlineMs, NoDeadline);
                return result;
            }
            catch (ObjectStoreException response) when (response.Error != ObjectStoreError.Retriable)
            {
                Volatile.Write(ref _deadlineMs, NoDeadline);
                throw;
            }
            catch (ObjectStoreException failure)
            {
                long deadlineMs = Interlocked.CompareExchange(ref _deadlineMs, report.NowMs + timeoutMs, NoDeadline);
                if (deadlineMs == NoDeadline) report.Warn($"{failure.Message} Retrying for up to {CopyReport.Span(timeoutMs)}.");
                if (report.NowMs >= deadlineMs || stop.WaitHandle.WaitOne(pause.Next())) throw;
            }
        }
    }

    public void Change(Func<Task> call) => Read(() =>
    {
        call().GetAwaiter().GetResult();
        return true;
    });
}
