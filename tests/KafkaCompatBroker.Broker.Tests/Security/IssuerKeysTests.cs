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
    private readonly OneTimer _time = new();
    private readonly ConcurrentQueue<string> _warnings = [];

    public void Dispose() => _issuer.Dispose();

    [Fact]
    public async Task Keys_are_accepted_in_the_media_type_of_their_standard()
    {
        ConcurrentQueue<string?> accepted = Record("Accept");
        await Open().Fetching;
        Assert.Contains("application/jwk-set+json", Assert.Single(accepted), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keys_are_refreshed_in_the_background_and_only_an_unknown_key_waits()
    {
        IssuerKeys keys = Open();
        await keys.Fetching;
        JwtToken old = Token();
        _issuer.ChangeKey();
        TaskCompletionSource response = new();
        _issuer.Receiving = _ => response.Task;
        Assert.Equal(TimeSpan.FromHours(1), _time.Fire());

        Assert.True(keys.RefreshFor(old).IsCompleted);
        Assert.Null(keys.FindSignatureProblem(old));
        Task waiting = keys.RefreshFor(Token());
        Assert.Same(keys.Fetching, waiting);
        response.SetResult();
        await waiting;
        Assert.Null(keys.FindSignatureProblem(Token()));
        Assert.NotNull(keys.FindSignatureProblem(old));
    }

    [Fact]
    public async Task A_failed_refresh_keeps_the_keys_and_is_repeated_within_a_minute()
    {
        IssuerKeys keys = Open();
        await keys.Fetching;
        _issuer.Outage = 1;
        _time.Fire();
        await keys.Fetching;
        Assert.Contains("503", Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.Null(keys.FindSignatureProblem(Token()));

        _issuer.ChangeKey();
        Assert.InRange(_time.Fire(), TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));
        await keys.Fetching;
        Assert.Null(keys.FindSignatureProblem(Token()));
    }

    private JwtToken Token() => JwtToken.Parse(_issuer.Token("ann"))!;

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
        new(new ListenerProperties("CLIENTS", ResolverOf(given)), module: null, _time, _warnings.Enqueue);

    private ConfigResolver ResolverOf(params (string Name, string Value)[] given)
    {
        Dictionary<string, string> all = new() { [Url] = _issuer.Address, ["sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms"] = "0" };
        foreach ((string name, string value) in given) all[name] = value;
        return new(all);
    }

    /// <summary>Its timer fires only when the test says so.</summary>
    private sealed class OneTimer : TimeProvider
    {
        private Action? _callback;
        private TimeSpan _dueTime;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            (_callback, _dueTime) = (() => callback(state), dueTime);
            return new Handle(this);
        }

        /// <summary>Returns the time that the timer was set to.</summary>
        public TimeSpan Fire()
        {
            TimeSpan dueTime = _dueTime;
            Assert.NotNull(_callback);
            _callback();
            return dueTime;
        }

        private sealed class Handle(OneTimer time) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period)
            {
                time._dueTime = dueTime;
                return true;
            }

            public void Dispose()
            {
            }

            public ValueTask DisposeAsync() => default;
        }
    }
}
