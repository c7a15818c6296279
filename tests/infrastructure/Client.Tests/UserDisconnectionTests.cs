using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Client.Tests;

/// <summary>Every mix of three brokers that succeed, fail, lack the request or do not respond.</summary>
public sealed class UserDisconnectionTests
{
    private static readonly ErrorCode?[] States = [ErrorCode.None, ErrorCode.RequestTimedOut, ErrorCode.UnsupportedVersion, null];

    private static IEnumerable<ErrorCode?[]> Clusters =>
        from first in States from second in States from third in States select new[] { first, second, third };

    [Fact]
    public async Task Every_broker_that_has_not_confirmed_is_named_and_no_token_is_touched()
    {
        foreach (ErrorCode?[] states in Clusters)
        {
            Brokers brokers = new(states, deletion: null);

            UserDisconnection outcome = await brokers.DisconnectAsync(deletesTokens: false);

            int confirmed = brokers.In(ErrorCode.None).Length;
            Assert.Equal(["0: ann", "1: ann", "2: ann"], brokers.Requests);
            Assert.Equal((2 * confirmed, 3 * confirmed), (outcome.ClosedConnections, outcome.NodeConnections));
            Assert.Equal(brokers.In(ErrorCode.RequestTimedOut, null), outcome.UnavailableBrokers);
            Assert.Equal(brokers.In(ErrorCode.UnsupportedVersion), outcome.UnsupportedBrokers);
            Assert.Equal((0, ErrorCode.None), (outcome.DeletedTokens, outcome.TokenError));
        }
    }

    [Theory]
    [InlineData(ErrorCode.None, 5)]
    [InlineData(ErrorCode.ClusterAuthorizationFailed, 0)]
    [InlineData(null, 0)]
    public async Task Tokens_are_deleted_last_and_count_as_gone_only_if_a_broker_says_so(ErrorCode? code, int tokens)
    {
        foreach (ErrorCode?[] states in Clusters)
        {
            Brokers brokers = new(states, code is { } known ? new() { ErrorCode = known, DeletedTokens = tokens } : null);

            UserDisconnection outcome = await brokers.DisconnectAsync(deletesTokens: true);

            int[] able = brokers.In(ErrorCode.None);
            Assert.Equal(able.Take(1).Select(static id => $"{id}: tokens of ann"), brokers.Requests.Skip(states.Length));
            Assert.Equal(
                able is not [] ? (tokens, code ?? ErrorCode.RequestTimedOut)
                    : (0, states.Contains(ErrorCode.UnsupportedVersion) ? ErrorCode.UnsupportedVersion : ErrorCode.RequestTimedOut),
                (outcome.DeletedTokens, outcome.TokenError));
        }
    }

    /// <param name="states">What the broker with each id responds; null if it does not.</param>
    /// <param name="deletion">The response to the deletion of tokens.</param>
    private sealed class Brokers(ErrorCode?[] states, DisconnectUserResponse? deletion)
    {
        public List<string> Requests { get; } = [];

        public int[] In(params ErrorCode?[] wanted) => [.. Enumerable.Range(0, states.Length).Where(id => wanted.Contains(states[id]))];

        public Task<UserDisconnection> DisconnectAsync(bool deletesTokens) =>
            UserDisconnection.RunAsync([2, 0, 1], new() { User = "ann" }, deletesTokens, (id, sent) => Task.FromResult(Respond(id, sent)));

        private DisconnectUserResponse? Respond(int id, DisconnectUserRequest request)
        {
            Requests.Add($"{id}: {(request.DeleteTokens ? "tokens of " : "")}{request.User}");
            return request.DeleteTokens ? deletion : states[id] switch
            {
                null => null,
                ErrorCode.None => new() { ClosedConnections = 2, NodeConnections = 3 },
                { } code => new() { ErrorCode = code },
            };
        }
    }
}
