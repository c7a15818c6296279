using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>The keys of an issuer, fetched at startup, when they are due for refresh, and when a token names an unknown key.</summary>
internal sealed class IssuerKeys
{
    private const string Mechanism = SaslMechanisms.OAuth;

    // Limits refetches, because any client can send a token that names an unknown key.
    private static readonly TimeSpan RefetchBackoff = TimeSpan.FromSeconds(1);

    private readonly IssuerEndpoint _endpoint;
    private readonly TimeSpan _refreshTime;
    private readonly TimeProvider _time;
    private readonly Action<string> _failed;
    private readonly Lock _gate = new();
    private volatile JwtKeys _keys = JwtKeys.None;
    private long _fetchedTicks;

    /// <exception cref="BrokerConfigException">A property is missing or cannot be read.</exception>
    public IssuerKeys(ListenerProperties properties, JaasModule? module, TimeProvider time, Action<string> failed)
    {
        _time = time;
        _failed = failed;
        _endpoint = new IssuerEndpoint(properties, "sasl.oauthbearer.jwks.endpoint.url", module, failed)
        {
            // Kubernetes serves only the type of RFC 7517.
            AcceptedTypes = "application/json, application/jwk-set+json",
            BackoffMs = properties.Number("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", Mechanism),
            BackoffMsMax = properties.Number("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", Mechanism),
        };
        _refreshTime = TimeSpan.FromMilliseconds(
            Math.Min(int.MaxValue, properties.Number("sasl.oauthbearer.jwks.endpoint.refresh.ms", Mechanism)));
        Fetching = Workers.Run(FetchAsync);
    }

    /// <summary>The latest fetch. It never faults: after a failure the old keys stay in use.</summary>
    public Task Fetching { get; private set; }

    /// <summary>Completes when the keys are fresh enough to validate the token.</summary>
    public Task RefreshFor(JwtToken token)
    {
        lock (_gate)
        {
            bool isDue = _time.GetElapsedTime(_fetchedTicks) > (_keys.Has(token.KeyId) ? _refreshTime : RefetchBackoff);
            if (isDue && Fetching.IsCompleted) Fetching = Workers.Run(FetchAsync);
            return isDue ? Fetching : Task.CompletedTask;
        }
    }

    /// <inheritdoc cref="JwtKeys.FindSignatureProblem"/>
    public string? FindSignatureProblem(JwtToken token) => _keys.FindSignatureProblem(token);

    private async Task FetchAsync()
    {
        try
        {
            _keys = JwtKeys.Parse(await _endpoint.SendAsync().WithoutHostPool());
            if (!_keys.HasUsableKey) _failed($"{_endpoint.Name}: no key of the set can verify signatures, so every token is refused.");
        }
        catch (Exception cause) when (OperatorInput.IsUnreadable(cause))
        {
            _failed($"{_endpoint.Name}: {cause.Message}");
        }

        lock (_gate) _fetchedTicks = _time.GetTimestamp();
    }
}
