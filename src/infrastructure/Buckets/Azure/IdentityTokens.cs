using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Azure;

/// <summary>
/// Keeps the token of an identity. It is renewed in the background after half its life, so an outage of the issuer does not stop the
/// store at once. All callers share one request, and after a failure they get its error until a pause is over. Thread-safe.
/// </summary>
/// <param name="choose">Called for each request, so a node starts even while it has no identity.</param>
internal sealed class IdentityTokens(Func<TokenRequest> choose, TimeProvider time)
{
    // A mistaken Retry-After must not cut off the store until a restart.
    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromHours(1);

    private readonly RetryPause _pause = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30));
    private readonly Lock _lock = new();
    private readonly long _start = time.GetTimestamp();
    private Task<string>? _request;
    private string? _token;
    private TimeSpan _renewAt;
    private TimeSpan _expiresAt;
    private TimeSpan _retryAt;

    private TimeSpan Now => time.GetElapsedTime(_start);

    /// <exception cref="IdentityException">No token is valid, and the issuer gives none.</exception>
    public Task<string> GetAsync()
    {
        lock (_lock)
        {
            if (Now >= _expiresAt) _token = null;
            if (_request is null || (_request.IsCompleted && Now >= _retryAt && (_token is null || Now >= _renewAt)))
            {
                _request = Task.Run(RequestAsync);
                _request.IgnoreFailure();
            }

            return _token is null ? _request : Task.FromResult(_token);
        }
    }

    /// <summary>The store has rejected this token.</summary>
    public void Forget(string token)
    {
        lock (_lock)
        {
            if (_token == token) _token = null;
        }
    }

    private async Task<string> RequestAsync()
    {
        TimeSpan askedAt = Now;
        try
        {
            (string token, TimeSpan life) = await choose().SendAsync(time).ConfigureAwait(false);
            _pause.Reset();

            // The margin is for a request that is under way.
            lock (_lock) (_token, _renewAt, _expiresAt) = (token, askedAt + (life / 2), askedAt + (life * 0.95));
            return token;
        }
        catch (IdentityException cause)
        {
            long pauseTicks = Math.Clamp(cause.RetryAfter?.Ticks ?? 0, _pause.Next().Ticks, RetryAfterMax.Ticks);
            lock (_lock) _retryAt = Now + TimeSpan.FromTicks(pauseTicks);
            throw;
        }
    }
}
