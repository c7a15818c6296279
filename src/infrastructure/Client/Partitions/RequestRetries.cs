using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Client.Partitions;

/// <summary>Retries requests while leaders change or coordinators load. Each attempt finds its broker again. Thread-safe.</summary>
/// <param name="timeout">No attempt follows one that ends later than this.</param>
public sealed class RequestRetries(TimeProvider time, TimeSpan timeout)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);

    private volatile bool _isStopped;

    public bool IsStopped => _isStopped;

    /// <summary>Stops all retries.</summary>
    public void Stop() => _isStopped = true;

    /// <summary>Returns the first result that is not a retriable error, or the last result when the retries time out.</summary>
    /// <param name="attempt">Makes one attempt.</param>
    /// <param name="errorOf">Extracts the error code from a result.</param>
    /// <param name="unreachable">The result to use when a broker does not respond.</param>
    public async ValueTask<T> RunAsync<T>(Func<ValueTask<T>> attempt, Func<T, ErrorCode> errorOf, T unreachable)
    {
        long began = time.GetTimestamp();
        RetryPause pause = new(FirstPause, LongestPause);
        while (!_isStopped)
        {
            T response;
            try
            {
                response = await attempt().WithoutHostPool();
            }
            catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
            {
                response = unreachable;
            }

            if (!RetriableErrors.ForNodes(errorOf(response)) || time.GetElapsedTime(began) > timeout) return response;
            await Task.Delay(pause.Next(), time).WithoutHostPool();
        }

        return unreachable;
    }
}
