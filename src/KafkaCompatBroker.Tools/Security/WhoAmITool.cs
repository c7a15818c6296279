using KafkaCompatBroker.Client;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Security;

/// <summary>kafka-broker whoami: what a broker takes the user for.</summary>
internal static class WhoAmITool
{
    public static CommandGroup Commands { get; } = new(
        "whoami", "shows your principal and your groups as a broker sees them, and when the log-in ends",
        [BalanceClient.Server, Option.Config], Run);

    private static int Run(ToolContext context, GivenOptions given)
    {
        using ClusterClient client = new(ClusterConnection.Choose(context, given).Settings(context));
        DescribeIdentityResponse user = client.Retry("describeIdentity", () =>
            client.Any() is var server && server.Served.ApiKeys.Any(static api => api.ApiKey == (short)ApiKey.DescribeIdentity)
                ? server.Call(new DescribeIdentityRequest())
                : throw new ToolFailure("This broker runs Apache Kafka or an earlier release, which cannot say who you are."));

        void Line(string text) => context.Out.WriteLine(ShellText.OneLine(text));
        Line(user.Principal);
        foreach (string group in user.TokenGroups) Line($"Group:{group} (from the token)");
        foreach (string group in user.ListedGroups) Line($"Group:{group} (from the list {AclGroupProperties.ListPrefix}{group})");
        if (user is { TokenGroups: [], ListedGroups: [] }) Line("You are in no group.");
        if (user.GroupsProblem is { } problem) Line($"The token {problem}.");
        if (user.IsSuperUser) Line("You are a super user.");
        if (!user.HasAuthorizer) Line("This broker has no authorizer, so every user may do everything.");
        Line(user.SessionMsLeft < 0 ? "The log-in does not expire." : "The log-in expires at "
            + $"{context.LocalTime(Deadlines.After(context.NowMs, user.SessionMsLeft), "yyyy-MM-dd HH:mm:ss")}, unless it is refreshed.");
        return 0;
    }
}
