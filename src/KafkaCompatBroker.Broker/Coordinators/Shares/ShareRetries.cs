using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Shares;

/// <summary>
/// Retries requests while leaders change or coordinators load, so that members of share groups do not see those errors. Thread-safe.
/// </summary>
public sealed class ShareRetries(TimeProvider time)
{
    private const int InitialBackoffMs = 5;
    private const int BackoffMsMax = 500;

    // Longer than the cluster needs to detect a failed broker, and shorter than a client's request timeout.
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(15);

    private volatile bool _isStopped;

    /// <summary>The timeout of one request to another broker.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromSeconds(10);

    /// <summary>True once the broker stops.</summary>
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
        for (int backoffMs = InitialBackoffMs; !_isStopped; backoffMs = Math.Min(backoffMs * 2, BackoffMsMax))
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

            if (!IsRetriable(errorOf(response)) || time.GetElapsedTime(began) > RetryTimeout) return response;
            await Task.Delay(TimeSpan.FromMilliseconds(backoffMs), time).WithoutHostPool();
        }

        return unreachable;
    }

    private static bool IsRetriable(ErrorCode error) => error
        is ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NotCoordinator
        or ErrorCode.LeaderNotAvailable or ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownTopicId or ErrorCode.RequestTimedOut
        or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend or ErrorCode.KafkaStorageError;
}
