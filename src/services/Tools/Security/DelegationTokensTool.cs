using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;
using Token = KafkaCompatBroker.Protocol.Messages.DescribeDelegationTokenResponse.DescribedDelegationToken;

namespace KafkaCompatBroker.Tools.Security;

/// <summary>kafka-delegation-tokens.sh: creates, renews, expires and describes delegation tokens.</summary>
internal static class DelegationTokensTool
{
    private const string DateForm = "yyyy-MM-dd'T'HH:mm";
    private const string Owner = "owner-principal";
    private const string Renewer = "renewer-principal";
    private const string Lifetime = "max-life-time-period";
    private const string RenewTime = "renew-time-period";
    private const string ExpiryTime = "expiry-time-period";

    public static readonly OptionTable Options = new(
        "Creates, renews, expires and describes delegation tokens.",
        Option.Server,
        new("command-config", "FILE", "Client properties, which must not authenticate with a token. REQUIRED with --bootstrap-server."),
        new("create", null, "Makes a token."),
        new("renew", null, "Lets a token live longer."),
        new("expire", null, "Ends a token."),
        new("describe", null, "Shows the tokens that you may see."),
        new(Owner, "PRINCIPAL", "For whom a token is made, or whose tokens are shown, as User:name."),
        new(Renewer, "PRINCIPAL", "With --create: who else may renew it; may be repeated."),
        new(Lifetime, "MS", "With --create: how long it can be renewed; -1 for the broker's limit."),
        new(RenewTime, "MS", "With --renew: how long it lives from now on; -1 for the broker's default."),
        new(ExpiryTime, "MS", "With --expire: how long it lives from now on; -1 ends it at once."),
        new("hmac", "HMAC", "With --renew and --expire: the token's secret."));

    public static int Run(ToolContext context, string[] arguments)
    {
        GivenOptions given = Options.Parse(arguments);
        string action = given.Action("create", "renew", "expire", "describe");
        ToolConnection.RequireServer(context, given);
        if (given.Has("bootstrap-server")) given.Required("command-config");
        given.Exclude("create", "hmac", RenewTime, ExpiryTime);
        given.Exclude("renew", Renewer, Lifetime, ExpiryTime, Owner);
        given.Exclude("expire", Lifetime, RenewTime, Owner);
        given.Exclude("describe", "hmac", Lifetime, RenewTime, ExpiryTime);
        string? change = action is "renew" or "expire" ? $"{action} a delegation token" : null;
        using ClusterClient client = ToolConnection.Connect(context, given, change);
        if (action == "create") Create(context, client, given);
        else if (action == "describe") Describe(context, client, given);
        else ChangeExpiry(context, client, given, action);
        return 0;
    }

    private static void Create(ToolContext context, ClusterClient client, GivenOptions given)
    {
        PrincipalName[] renewers = given.Values(Renewer).ToArray(PrincipalName.Read);
        PrincipalName? owner = given.Value(Owner) is { } text ? PrincipalName.Read(text) : null;
        CreateDelegationTokenRequest request = new()
        {
            OwnerPrincipalType = owner?.Type,
            OwnerPrincipalName = owner?.Name,
            MaxLifetimeMs = given.Long(Lifetime) ?? throw given.Missing(Lifetime),
            Renewers = renewers.ToArray(static principal =>
                new CreateDelegationTokenRequest.CreatableRenewers { PrincipalType = principal.Type, PrincipalName = principal.Name }),
        };
        context.Say($"Calling create token operation with renewers :{JavaText.List(renewers)} , {Lifetime} :{request.MaxLifetimeMs}");
        CreateDelegationTokenResponse made = client.Call("createDelegationToken", request, static response => (response.ErrorCode, null));
        context.Out.WriteLine($"Created delegation token with tokenId : {made.TokenId}");
        TextTable table = Table();
        table.Add(
            made.TokenId, Convert.ToBase64String(made.Hmac.Span), $"{made.PrincipalType}:{made.PrincipalName}",
            $"{made.TokenRequesterPrincipalType}:{made.TokenRequesterPrincipalName}", JavaText.List(renewers),
            Date(context, made.IssueTimestampMs), Date(context, made.ExpiryTimestampMs), Date(context, made.MaxTimestampMs));
        table.WriteSpaced(context);
    }

    private static void Describe(ToolContext context, ClusterClient client, GivenOptions given)
    {
        PrincipalName[] owners = given.Values(Owner).ToArray(PrincipalName.Read);
        context.Say($"Calling describe token operation for {(owners.Length == 0 ? "current user." : $"owners: {JavaText.List(owners)}")}");
        DescribeDelegationTokenRequest request = new()
        {
            Owners = owners.Length == 0 ? null : owners.ToArray(static principal =>
                new DescribeDelegationTokenRequest.DescribeDelegationTokenOwner
                {
                    PrincipalType = principal.Type,
                    PrincipalName = principal.Name,
                }),
        };
        Token[] tokens = client.Call("describeDelegationToken", request, static response => (response.ErrorCode, null)).Tokens;
        context.Out.Write($"Total number of tokens : {tokens.Length}");
        TextTable table = Table();
        foreach (Token token in tokens)
        {
            table.Add(
                token.TokenId, Convert.ToBase64String(token.Hmac.Span), $"{token.PrincipalType}:{token.PrincipalName}",
                $"{token.TokenRequesterPrincipalType}:{token.TokenRequesterPrincipalName}",
                JavaText.List(token.Renewers.Select(static renewer => $"{renewer.PrincipalType}:{renewer.PrincipalName}")),
                Date(context, token.IssueTimestamp), Date(context, token.ExpiryTimestamp), Date(context, token.MaxTimestamp));
        }

        table.WriteSpaced(context);
    }

    private static void ChangeExpiry(ToolContext context, ClusterClient client, GivenOptions given, string action)
    {
        string text = given.Required("hmac");
        string option = action == "renew" ? RenewTime : ExpiryTime;
        long periodMs = given.Long(option) ?? throw given.Missing(option);
        context.Say($"Calling {action} token operation with hmac :{text} , {action}-time-period :{periodMs}");
        byte[] hmac = Convert.FromBase64String(text.PadRight((text.Length + 3) / 4 * 4, '='));
        long expiryMs = action == "renew"
            ? client.Call(
                "renewDelegationToken", new RenewDelegationTokenRequest { Hmac = hmac, RenewPeriodMs = periodMs },
                static response => (response.ErrorCode, null))
                .ExpiryTimestampMs
            : client.Call(
                "expireDelegationToken", new ExpireDelegationTokenRequest { Hmac = hmac, ExpiryTimePeriodMs = periodMs },
                static response => (response.ErrorCode, null))
                .ExpiryTimestampMs;
        context.Out.Write($"Completed {action} operation. New expiry date : {Date(context, expiryMs)}{(context.IsTerminal ? "\n" : "")}");
    }

    private static string Date(ToolContext context, long ms) => context.LocalTime(ms, DateForm);

    private static TextTable Table() => new(
        new("TOKENID", 15), new("HMAC", 30), new("OWNER", 15), new("REQUESTER", 15), new("RENEWERS", 25), new("ISSUEDATE", 15),
        new("EXPIRYDATE", 15), new("MAXDATE", 15));
}
