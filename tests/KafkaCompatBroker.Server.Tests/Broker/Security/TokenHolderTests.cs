using System.Collections.Concurrent;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Tests.Security;

/// <summary>How a client of an issuer keeps a valid token. Tokens last an hour, and are due after 48 to 51 minutes.</summary>
public sealed class TokenHolderTests : IDisposable
{
    private const string Package = "org.apache.kafka.common.security.oauthbearer.";

    private static readonly TimeSpan PastDue = TimeSpan.FromMinutes(52);

    private readonly TestIssuer _issuer = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private readonly ConcurrentQueue<string> _warnings = [];
    private readonly FailingWork _failing;
    private readonly TokenHolder _holder;

    public TokenHolderTests()
    {
        Dictionary<string, string> given = new()
        {
            ["sasl.login.callback.handler.class"] = Package + "OAuthBearerLoginCallbackHandler",
            ["sasl.oauthbearer.token.endpoint.url"] = _issuer.Address,
            ["sasl.login.retry.backoff.max.ms"] = "0",
            ["sasl.login.read.timeout.ms"] = "600000",
        };
        ListenerProperties properties = new("PEERS", new ConfigResolver(given)) { Failing = _failing = new(_time) };
        Dictionary<string, string> options = new() { ["clientId"] = "ann", ["clientSecret"] = "secret" };
        _holder = new(properties, new(Package + "OAuthBearerLoginModule", options), _time, _warnings.Enqueue);
    }

    public void Dispose() => _issuer.Dispose();

    [Fact]
    public async Task A_token_is_renewed_unasked_and_nobody_waits_for_a_silent_issuer_meanwhile()
    {
        string first = await GetAsync();
        TaskCompletionSource asked = new(), response = new();
        _issuer.Receiving = _ =>
        {
            asked.TrySetResult();
            return response.Task;
        };

        _time.Advance(PastDue);
        await UntilAsync(() => asked.Task.IsCompleted);
        Task<string> meanwhile = GetAsync();

        Assert.True(meanwhile.IsCompleted);
        Assert.Equal(first, await meanwhile);
        response.SetResult();
        await UntilAsync(GetAsync, token => token != first);
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task A_renewal_that_keeps_failing_is_a_finding_until_it_succeeds()
    {
        string first = await GetAsync();
        _issuer.Outage = int.MaxValue;

        _time.Advance(PastDue);
        await UntilAsync(() => _warnings.Count == 1);
        Assert.Empty(_failing.Describe());
        Assert.Equal(first, await GetAsync());
        await UntilAsync(() => Pass(TimeSpan.FromSeconds(1)) && _warnings.Count > 1);

        Assert.Equal(["renewal of the token of listener PEERS (the issuer gives no token)"], _failing.Describe());
        Assert.All(_warnings, static warning => Assert.StartsWith("The old token stays in use.", warning, StringComparison.Ordinal));
        _issuer.Outage = 0;
        await UntilAsync(() => Pass(TimeSpan.FromSeconds(1)) && _failing.Describe() is []);
        Assert.NotEqual(first, await GetAsync());
    }

    [Fact]
    public async Task An_expired_token_is_not_used()
    {
        await GetAsync();
        _issuer.Outage = int.MaxValue;

        _time.Advance(TimeSpan.FromMinutes(70));

        Assert.Contains("503", (await Assert.ThrowsAsync<IOException>(GetAsync)).Message, StringComparison.Ordinal);
    }

    private Task<string> GetAsync() => _holder.GetAsync(CancellationToken.None);

    private bool Pass(TimeSpan time)
    {
        _time.Advance(time);
        return true;
    }
}
