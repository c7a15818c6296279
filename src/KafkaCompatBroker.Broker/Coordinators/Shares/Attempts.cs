using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Coordinators.Shares;

/// <summary>Asks again while leaders change or logs are loaded, so that members of share groups do not hear of that. Any thread.</summary>
public sealed class Attempts(TimeProvider time)
{
    private const int FirstPauseMs = 5;
    private const int LongestPauseMs = 500;

    // Longer than a cluster needs to miss a broker, shorter than a client waits for its answer.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private volatile bool _isStopped;

    /// <summary>How long one attempt waits for another broker.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromSeconds(10);

    /// <summary>True once the broker stops.</summary>
    public bool IsStopped => _isStopped;

    /// <summary>Nothing is tried again from now on.</summary>
    public void Stop() => _isStopped = true;

    /// <summary>The first answer that a later attempt would not change, or the last one.</summary>
    /// <param name="attempt">Asks once.</param>
    /// <param name="errorOf">The error of an answer.</param>
    /// <param name="unreachable">Stands for the answer of a broker that gives none.</param>
    public async ValueTask<T> RunAsync<T>(Func<ValueTask<T>> attempt, Func<T, ErrorCode> errorOf, T unreachable)
    {
        long began = time.GetTimestamp();
        for (int pauseMs = FirstPauseMs; !_isStopped; pauseMs = Math.Min(pauseMs * 2, LongestPauseMs))
        {
            T answer;
            try
            {
                answer = await attempt().ConfigureAwait(false);
            }
            catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
            {
                answer = unreachable;
            }

            if (!Passes(errorOf(answer)) || time.GetElapsedTime(began) > Patience) return answer;
            await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), time).ConfigureAwait(false);
        }

        return unreachable;
    }

    private static bool Passes(ErrorCode error) => error
        is ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NotCoordinator
        or ErrorCode.LeaderNotAvailable or ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownTopicId or ErrorCode.RequestTimedOut
        or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend or ErrorCode.KafkaStorageError;
}
