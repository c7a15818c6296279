using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Serving.Quotas;

/// <summary>
/// Charges one request to its client's quotas. Requests may overlap, so each use is charged as soon as it is known, and an excess mutes the
/// connection at once. Request time is the thread time spent reading, decoding and handling the request until its handler first waits. The
/// time to encode and send the response only affects the next request's throttle. 100 percent is one thread, of one per processor.
/// </summary>
public sealed class RequestQuota
{
    private const double Percent = 100;

    private readonly ClientQuotas _quotas;
    private readonly ClientLimits _limits;
    private readonly ConnectionThrottle? _throttle;
    private readonly long _startedTicks;
    private long _respondingTicks;
    private int _throttleMs;
    private int _timeThrottleMs;
    private bool _isTimeExempt;
    private bool _isTimeCharged;

    internal RequestQuota(ClientQuotas quotas, ClientLimits limits, ConnectionThrottle? throttle)
    {
        _quotas = quotas;
        _limits = limits;
        _throttle = throttle;
        _startedTicks = quotas.Time.GetTimestamp();
    }

    /// <summary>The largest fetch size in bytes that is not certain to be throttled. With 0, a share fetch would get no batch.</summary>
    public int FetchBytesMax => _limits[QuotaKind.Fetch] is { } limit
        ? (int)Math.Clamp(_quotas.RateWindows.AtOnceMax(limit.PerSecond), 1, int.MaxValue) : int.MaxValue;

    /// <summary>How long the client is throttled, in milliseconds; final when the request is settled.</summary>
    public int ThrottleMs => _throttleMs;

    /// <summary>Exempts the request from the request time quota: it comes from another node, or has no response.</summary>
    public void ExemptTime() => _isTimeExempt = true;

    /// <summary>Charges the request time, because the handler has released its thread. It may be completing on another one.</summary>
    public void Pause()
    {
        if (_isTimeExempt || _limits[QuotaKind.Request] is not { } limit || Interlocked.Exchange(ref _isTimeCharged, true)) return;
        double percent = _quotas.Time.GetElapsedTime(_startedTicks).TotalSeconds * Percent;
        int throttleMs = limit.Usage.Charge(percent, limit.PerSecond, _quotas.NowMs);
        _timeThrottleMs = (int)Math.Min(throttleMs, _quotas.RateWindows.RequestThrottleMsMax);
        Mute(_timeThrottleMs);
    }

    /// <summary>Charges a fetch's bytes and time. The bytes of a response that must be withheld are not counted.</summary>
    /// <param name="responseBytes">Size of the response.</param>
    /// <param name="isSingleBatch">Whether it has one batch beyond the size limit of the fetch, and so cannot be made smaller.</param>
    /// <returns>Whether the response may be sent.</returns>
    public bool TryChargeFetch(int responseBytes, bool isSingleBatch)
    {
        BeginResponse();
        if (_limits[QuotaKind.Fetch] is not { } limit) return _throttleMs == 0;
        return _throttleMs == 0 && limit.Usage.TryCharge(responseBytes, isSingleBatch, limit.PerSecond, _quotas.NowMs, out _throttleMs);
    }

    /// <summary>Charges records that are sent regardless of the quota, because they are already acquired for the client.</summary>
    public void ChargeDelivered(int responseBytes)
    {
        if (_limits[QuotaKind.Fetch] is { } limit) _throttleMs = limit.Usage.Charge(responseBytes, limit.PerSecond, _quotas.NowMs);
    }

    /// <summary>The controller mutation quota of this request; null if there is none.</summary>
    /// <param name="isStrict">Whether the request version supports THROTTLING_QUOTA_EXCEEDED.</param>
    /// <param name="nowMs">When it is decided, in milliseconds since 1970.</param>
    public MutationQuota? Mutations(bool isStrict, long nowMs)
    {
        if (_limits[QuotaKind.ControllerMutation] is not { } limit) return null;
        limit.Usage.LastUsedMs = _quotas.NowMs;
        return new MutationQuota(limit.Usage.Tokens, limit.PerSecond, isStrict, nowMs);
    }

    /// <summary>Charges the bytes of a request that has just arrived, if it produces.</summary>
    internal void ChargeArrival(ApiKey key, int requestBytes)
    {
        if (key is not (ApiKey.Produce or ApiKey.AppendMirrored) || _limits[QuotaKind.Produce] is not { } limit) return;
        _throttleMs = limit.Usage.Charge(requestBytes, limit.PerSecond, _quotas.NowMs);
        Mute(_throttleMs);
    }

    /// <summary>
    /// Charges the remaining usage, sets the response's throttle time (keeping a larger one that it already has), and mutes the connection.
    /// </summary>
    internal void Settle(IMessage? response)
    {
        BeginResponse();
        if (response is IThrottledResponse throttled)
        {
            _throttleMs = Math.Max(_throttleMs, throttled.ThrottleTimeMs);
            throttled.ThrottleTimeMs = _throttleMs;
        }

        Mute(_throttleMs);
    }

    /// <summary>Called when the response has been handed to the connection.</summary>
    internal void Sent()
    {
        if (_respondingTicks != 0 && _limits[QuotaKind.Request] is { } limit)
        {
            limit.Usage.Note(_quotas.Time.GetElapsedTime(_respondingTicks).TotalSeconds * Percent, _quotas.NowMs);
        }
    }

    private void BeginResponse()
    {
        if (_isTimeExempt || _limits[QuotaKind.Request] is null) return;
        Pause();
        if (_respondingTicks == 0) _respondingTicks = _quotas.Time.GetTimestamp();
        _throttleMs = Math.Max(_throttleMs, _timeThrottleMs);
    }

    private void Mute(int throttleMs)
    {
        if (throttleMs > 0) _throttle?.Mute(throttleMs);
    }
}
