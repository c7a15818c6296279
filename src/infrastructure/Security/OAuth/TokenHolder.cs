using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>
/// The client side of OAUTHBEARER: shares one token among all connections, and refreshes it when an authentication finds that it is due.
/// </summary>
public sealed class TokenHolder
{
    private const string Mechanism = SaslMechanisms.OAuth;

    // Nodes reconnect many times a second; this backoff protects a failing issuer from as many requests.
    private const long FailureBackoffMs = 1_000;

    private readonly Func<Task<string>> _fetch;
    private readonly (string, string)[] _extensions;
    private readonly TokenRefresh _refresh;
    private readonly TimeProvider _time;
    private readonly Action<string> _failed;
    private readonly Lock _gate = new();
    private Task<Held> _held = Task.FromResult(new Held("", 0, 0));

    /// <exception cref="BrokerConfigException">The properties do not define a way to get a token.</exception>
    public TokenHolder(ListenerProperties properties, JaasModule module, TimeProvider time, Action<string> failed)
    {
        _time = time;
        _failed = failed;
        _refresh = new TokenRefresh(
            properties.Fraction("sasl.login.refresh.window.factor", Mechanism),
            properties.Fraction("sasl.login.refresh.window.jitter", Mechanism),
            properties.Number("sasl.login.refresh.min.period.seconds", Mechanism) * 1000,
            properties.Number("sasl.login.refresh.buffer.seconds", Mechanism) * 1000);
        bool hasIssuer = properties.ClassName("sasl.login.callback.handler.class", Mechanism) == "OAuthBearerLoginCallbackHandler";
        _extensions = [.. module.OptionsUnder(hasIssuer ? "extension_" : "unsecuredLoginExtension_")];
        _fetch = hasIssuer
            ? new TokenGrant(properties, module, time, failed).FetchAsync : () => Task.FromResult(UnsecuredToken.Of(module, WallClockMs));
        if (!hasIssuer) _ = OperatorInput.Read(properties.JaasProperty(Mechanism), () => UnsecuredToken.Of(module, WallClockMs));
    }

    private long WallClockMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <exception cref="IOException">No new token can be obtained, and the old one has expired.</exception>
    public async Task<ISaslClient> BeginAsync(CancellationToken token) =>
        new OAuthClient(await GetAsync(token).WithoutHostPool(), _extensions);

    /// <inheritdoc cref="BeginAsync"/>
    public async Task<string> GetAsync(CancellationToken token)
    {
        Held held = await Current().WaitAsync(token).WithoutHostPool();
        return held.Failure is null || WallClockMs < held.EndsMs ? held.Token : throw new IOException(held.Failure);
    }

    private Task<Held> Current()
    {
        lock (_gate)
        {
            // An unexpected failure of one renewal must not fail every later connection.
            if (_held.IsFaulted) _held = Workers.Run(() => RenewAsync(new Held("", EndsMs: 0, DueMs: 0)));
            if (_held is { IsCompletedSuccessfully: true, Result: var old } && IsDue(old))
            {
                _held = Workers.Run(() => RenewAsync(old));
            }

            return _held;
        }
    }

    // A refresh follows the token's expiry, which is Unix time.
    private bool IsDue(Held held) => held.Failure is null ? WallClockMs >= held.DueMs : _time.MonotonicMs() >= held.RetryAtMs;

    private async Task<Held> RenewAsync(Held old)
    {
        try
        {
            string token = await _fetch().WithoutHostPool();
            long endsMs = JwtToken.Parse(token)?.EndsAtMs ?? throw new IOException("The token is not a JWT with an exp claim.");
            return new Held(token, endsMs, _refresh.DueMs(WallClockMs, endsMs, Random.Shared.NextDouble()));
        }
        catch (IOException cause)
        {
            if (WallClockMs < old.EndsMs && cause.Message != old.Failure) _failed($"The old token stays in use. {cause.Message}");
            return old with { RetryAtMs = _time.MonotonicMs() + FailureBackoffMs, Failure = cause.Message };
        }
    }

    private sealed record Held(string Token, long EndsMs, long DueMs, string? Failure = null, long RetryAtMs = 0);
}
