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
        "whoami", "shows your principal and your groups as a broker sees them, and when the login expires",
        [BalanceClient.Server, Option.Config, Option.Json], Run);

    private static int Run(ToolContext context, GivenOptions given)
    {
        using ClusterClient client = new(ClusterConnection.Choose(context, given).Settings(context));
        DescribeIdentityResponse user = client.Retry("describeIdentity", () =>
            client.Any() is var server && server.Served.ApiKeys.Any(static api => api.ApiKey == (short)ApiKey.DescribeIdentity)
                ? server.Call(new DescribeIdentityRequest())
                : throw new ToolFailure("This broker runs Apache Kafka, which cannot say who you are."));
        long? expiryWallClockMs = user.SessionMsLeft < 0 ? null : Deadlines.After(context.WallClockMs, user.SessionMsLeft);
        if (given.Has(Option.Json.Name)) PrintJson(context, user, expiryWallClockMs);
        else PrintText(context, user, expiryWallClockMs);
        return 0;
    }

    private static void PrintJson(ToolContext context, DescribeIdentityResponse user, long? expiryWallClockMs) =>
        JsonOutput.Write(context.Out, new()
        {
            ["principal"] = user.Principal,
            ["tokenGroups"] = JsonOutput.List(user.TokenGroups),
            ["listedGroups"] = JsonOutput.List(user.ListedGroups),
            ["groupsProblem"] = user.GroupsProblem,
            ["superUser"] = user.IsSuperUser,
            ["hasAuthorizer"] = user.HasAuthorizer,
            ["expiresAtMs"] = expiryWallClockMs,
        });

    private static void PrintText(ToolContext context, DescribeIdentityResponse user, long? expiryWallClockMs)
    {
        void Line(string text) => context.Out.WriteLine(ShellText.OneLine(text));
        Line(user.Principal);
        foreach (string group in user.TokenGroups) Line($"Group:{group} (from the token)");
        foreach (string group in user.ListedGroups) Line($"Group:{group} (from the list {AclGroupProperties.ListPrefix}{group})");
        if (user is { TokenGroups: [], ListedGroups: [] }) Line("You are in no group.");
        if (user.GroupsProblem is { } problem) Line($"The token {problem}.");
        if (user.IsSuperUser) Line("You are a super user.");
        if (!user.HasAuthorizer) Line("This broker has no authorizer, so every user may do everything.");
        Line(expiryWallClockMs is { } ms
            ? $"The login expires at {context.LocalTime(ms, "yyyy-MM-dd HH:mm:ss")}, unless it is refreshed."
            : "The login does not expire.");
    }
}
