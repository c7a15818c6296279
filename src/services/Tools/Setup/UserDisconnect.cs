using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>Closes a user's connections on every broker, and says what remains.</summary>
internal sealed class UserDisconnect(ToolContext context, ClusterClient client, string user)
{
    public void Run(bool deletesTokens)
    {
        UserDisconnection outcome = Close(new() { User = user }, deletesTokens, out int brokers);
        if (outcome.UnsupportedBrokers.Length == brokers) throw new ToolFailure("No connection was closed.");
        context.Say($"Closed {outcome.ClosedConnections} connection(s) of {user}. Clients with valid credentials can reconnect.");
        RequireAll(outcome, deletesTokens, "");
    }

    /// <param name="salt">Of the credential that was set last.</param>
    public void AfterNewPassword(ReadOnlyMemory<byte> salt)
    {
        UserDisconnection outcome = Close(new() { User = user, AwaitedSalt = salt }, deletesTokens: true, out _);
        context.Say($"Closed {outcome.ClosedConnections} connection(s) of {user}.");
        RequireAll(outcome, deletesTokens: true, $"User {user} has the new password and its files. ");
    }

    public void AfterRemoval()
    {
        UserDisconnection outcome = Close(new() { User = user, AwaitedSalt = ReadOnlyMemory<byte>.Empty }, deletesTokens: true, out _);

        // Each broker closes the connections by itself when it learns that the password is gone.
        if (outcome.UnavailableBrokers is not [])
        {
            context.Say($"Warning: these brokers have not confirmed the removal: {string.Join(", ", outcome.UnavailableBrokers)}.");
        }

        RequireAll(outcome with { UnavailableBrokers = [] }, deletesTokens: true, $"User {user} is removed. ");
    }

    private UserDisconnection Close(DisconnectUserRequest request, bool deletesTokens, out int brokerCount)
    {
        // A fenced broker may still serve its clients.
        int[] brokers = [.. client.DescribeRegisteredBrokers().Select(static broker => broker.BrokerId)];
        brokerCount = brokers.Length;
        UserDisconnection outcome = UserDisconnection
            .RunAsync(brokers, request, deletesTokens, (broker, sent) => Task.FromResult(Ask(broker, sent))).GetAwaiter().GetResult();
        if (outcome.DeletedTokens > 0) context.Say($"Deleted {outcome.DeletedTokens} delegation token(s) of {user}.");
        if (outcome.NodeConnections > 0)
        {
            context.Say($"Warning: the nodes authenticate as {user}, so {outcome.NodeConnections} connection(s) stay open.");
        }

        if (outcome.UnsupportedBrokers is not [])
        {
            context.Say($"Warning: these brokers run Apache Kafka or an earlier release, and keep the connections of {user} until they "
                + $"restart: {string.Join(", ", outcome.UnsupportedBrokers)}.");
        }

        if (outcome.TokenError == ErrorCode.UnsupportedVersion)
        {
            context.Say($"Warning: this cluster cannot delete the delegation tokens of {user}. If it has any, their owner or a renewer "
                + "must expire them with kafka-delegation-tokens.sh.");
        }

        return outcome;
    }

    private DisconnectUserResponse? Ask(int broker, DisconnectUserRequest request)
    {
        DisconnectUserResponse? response = null;
        client.Attempt(() => response = client.BrokerIfReachable(broker) switch
        {
            null => null,
            var server => server.Serves(ApiKey.DisconnectUser) ? server.Call(request) : UserDisconnection.Unsupported,
        });
        return response?.ErrorCode == ErrorCode.ClusterAuthorizationFailed
            ? throw new ServerErrorException(ErrorCode.ClusterAuthorizationFailed, "Closing connections needs Alter on the cluster.")
            : response;
    }

    private void RequireAll(UserDisconnection outcome, bool deletesTokens, string done)
    {
        string? problem = outcome.UnavailableBrokers is not []
            ? $"These brokers cannot be reached or lag behind, and may keep connections: {string.Join(", ", outcome.UnavailableBrokers)}."
            : outcome.TokenError is ErrorCode.None or ErrorCode.UnsupportedVersion ? null
            : $"Its delegation tokens may remain: {outcome.TokenError.Message()}";
        if (problem is null) return;
        throw new ToolFailure($"{done}{problem}\nWhen the doctor finds all nodes running, run: "
            + $"kafka-broker user disconnect {ShellText.Quote(user)}{(deletesTokens ? " --delete-tokens" : "")}");
    }
}
