namespace KafkaCompatBroker.Metadata.Quotas;

/// <summary>
/// The controller mutation quota for one request (KIP-599). A strict quota accepts nothing while the token balance is negative, but an
/// accepted mutation may overdraw it by any amount. A permissive quota, for request versions that lack the error code, accepts everything
/// and throttles the client.
/// </summary>
/// <param name="bucket">The tokens of the client.</param>
/// <param name="perSecond">The quota.</param>
/// <param name="isStrict">Whether mutations are refused.</param>
/// <param name="nowMs">When the request is decided, in milliseconds.</param>
public sealed class MutationQuota(TokenBucket bucket, double perSecond, bool isStrict, long nowMs)
{
    /// <summary>The throttle time in milliseconds for the mutations requested so far.</summary>
    public int ThrottleMs { get; private set; }

    /// <summary>Takes tokens for partitions to be created or deleted.</summary>
    /// <param name="count">How many partitions.</param>
    /// <returns>False when the request must refuse it with THROTTLING_QUOTA_EXCEEDED.</returns>
    public bool TryTake(int count)
    {
        if (isStrict && bucket.Tokens(perSecond, nowMs) < 0)
        {
            Throttle();
            return false;
        }

        bucket.Take(count, perSecond, nowMs);
        if (!isStrict) Throttle();
        return true;
    }

    private void Throttle() => ThrottleMs = (int)Math.Min(int.MaxValue, bucket.ThrottleMs(perSecond, nowMs));
}
