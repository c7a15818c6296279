using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>The keys of an issuer, fetched at startup, in the background when due, and when a token names an unknown key.</summary>
internal sealed class IssuerKeys
{
    private const string Mechanism = SaslMechanisms.OAuth;
    private const string UrlProperty = "sasl.oauthbearer.jwks.endpoint.url";

    // Limits refetches, because any client can send a token that names an unknown key.
    private static readonly TimeSpan RefetchBackoff = TimeSpan.FromSeconds(1);

    // With the time that the attempt takes, a failed fetch is repeated within a minute.
    private static readonly TimeSpan RetryTime = TimeSpan.FromSeconds(30);

    private readonly IssuerEndpoint _endpoint;
    private readonly BearerTokenFile? _bearer;
    private readonly TimeSpan _refreshTime;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly ListenerWork _work;
    private readonly Lock _gate = new();
    private volatile JwtKeys _keys = JwtKeys.None;
    private long _fetchedTicks;
    private bool _isFetching;

    /// <exception cref="BrokerConfigException">A property is missing or cannot be read.</exception>
    public IssuerKeys(ListenerProperties properties, JaasModule? module, TimeProvider time, Action<string> failed)
    {
        _time = time;
        _work = new("refresh of the issuer's keys", properties, NameParts, failed);
        _endpoint = new IssuerEndpoint(properties, UrlProperty, module, failed)
        {
            // Kubernetes serves only the type of RFC 7517.
            AcceptedTypes = "application/json, application/jwk-set+json",
            BackoffMs = properties.Number("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", Mechanism),
            BackoffMsMax = properties.Number("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", Mechanism),
        };
        _bearer = BearerTokenFile.From(properties, UrlProperty, _endpoint);
        _refreshTime = TimeSpan.FromMilliseconds(Math.Clamp(
            properties.Number("sasl.oauthbearer.jwks.endpoint.refresh.ms", Mechanism), RefetchBackoff.TotalMilliseconds, int.MaxValue));
        // The reference is weak, so that refreshing ends when no listener uses these keys any more.
        _timer = Supervisor.Current.StartTimer(time, FetchWhileInUse(new(this)), Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Fetch();
    }

    /// <summary>A listener replaces its issuer, and so these keys, when a property changes whose name contains one of these.</summary>
    public static string[] NameParts { get; } = ["oauthbearer.", "sasl.enabled.mechanisms", "sasl.server.callback", "sasl.login."];

    /// <summary>The latest fetch. It never faults: after a failure the old keys stay in use.</summary>
    public Task Fetching { get; private set; } = Task.CompletedTask;

    /// <summary>Completes when the token can be validated. Only one that names an unknown key waits for the issuer.</summary>
    public Task RefreshFor(JwtToken token)
    {
        if (_keys.Has(token.KeyId)) return Task.CompletedTask;
        lock (_gate)
        {
            if (_time.GetElapsedTime(_fetchedTicks) > RefetchBackoff) Fetch();
            return Fetching;
        }
    }

    /// <inheritdoc cref="JwtKeys.FindSignatureProblem"/>
    public string? FindSignatureProblem(JwtToken token) => _keys.FindSignatureProblem(token);

    private static Action FetchWhileInUse(WeakReference<IssuerKeys> owner) => () =>
    {
        if (owner.TryGetTarget(out IssuerKeys? keys)) keys.Fetch();
    };

    private void Fetch()
    {
        lock (_gate)
        {
            if (_isFetching) return;
            _isFetching = true;
            Fetching = Workers.Run(FetchAsync);
        }
    }

    private async Task FetchAsync()
    {
        bool hasSucceeded = false;
        try
        {
            Action<HttpRequestMessage>? authorize =
                _bearer?.Read() is { } token ? request => request.Headers.Authorization = new("Bearer", token) : null;
            _keys = JwtKeys.Parse(await _endpoint.SendAsync(authorize).WithoutHostPool());
            hasSucceeded = _keys.HasUsableKey;
            const string NoKey = "no key of the set can verify signatures";
            if (hasSucceeded) _work.Succeeded();
            else _work.Failed(NoKey, $"{_endpoint.Name}: {NoKey}, so every token is refused.");
        }
        catch (Exception cause) when (OperatorInput.IsUnreadable(cause))
        {
            _work.Failed($"{_endpoint.Name} cannot be read", $"{_endpoint.Name}: {cause.Message}");
        }
        catch (Exception cause)
        {
            _work.Failed(cause.GetType().Name, $"{_endpoint.Name}: {cause.GetType().Name}: {cause.Message}", FailureTraits.Unexpected);
        }
        finally
        {
            lock (_gate)
            {
                _isFetching = false;
                _fetchedTicks = _time.GetTimestamp();
                _timer.Change(hasSucceeded || _refreshTime < RetryTime ? _refreshTime : RetryTime, Timeout.InfiniteTimeSpan);
            }
        }
    }
}
