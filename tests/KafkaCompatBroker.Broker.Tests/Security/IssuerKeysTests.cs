using System.Collections.Concurrent;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.OAuth;

namespace KafkaCompatBroker.Broker.Tests.Security;

/// <summary>How a listener fetches the keys of its issuer.</summary>
public sealed class IssuerKeysTests : IDisposable
{
    private const string Url = "sasl.oauthbearer.jwks.endpoint.url";

    private readonly TestIssuer _issuer = new();
    private readonly ConcurrentQueue<string> _warnings = [];

    public void Dispose() => _issuer.Dispose();

    [Fact]
    public async Task Keys_are_accepted_in_the_media_type_of_their_standard()
    {
        ConcurrentQueue<string?> accepted = Record("Accept");
        await Open().Fetching;
        Assert.Contains("application/jwk-set+json", Assert.Single(accepted), StringComparison.Ordinal);
    }

    private ConcurrentQueue<string?> Record(string header)
    {
        ConcurrentQueue<string?> values = [];
        _issuer.Receiving = call =>
        {
            values.Enqueue(call.Request.Headers[header]);
            return Task.CompletedTask;
        };
        return values;
    }

    private IssuerKeys Open(params (string Name, string Value)[] given) =>
        new(new ListenerProperties("CLIENTS", ResolverOf(given)), module: null, TimeProvider.System, _warnings.Enqueue);

    private ConfigResolver ResolverOf(params (string Name, string Value)[] given)
    {
        Dictionary<string, string> all = new() { [Url] = _issuer.Address, ["sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms"] = "0" };
        foreach ((string name, string value) in given) all[name] = value;
        return new(all);
    }
}
