using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Lists, creates, deletes and evaluates ACLs.</summary>
internal static class AclCalls
{
    public static async Task<JsonObject> ListAsync(ConsoleCall call)
    {
        var response = await call.Link.SendCheckedAsync(AclRequests.Describe(AclFilter.Any)).WithoutHostPool();
        return call.PageOf(AclRequests.Read(response).Select(Describe));
    }

    /// <summary>Whether this broker would authorize an operation for a principal and why, and for which hosts it would not.</summary>
    public static async Task<JsonObject> CheckAsync(ConsoleCall call)
    {
        await call.Link.DemandDescribeAsync().WithoutHostPool();
        Arguments given = call.Given;
        string host = given.TextOrNull("host") ?? "";
        AclAuthorizer rules = call.Node.Authorizer ?? throw RefusedCallException.Invalid(ErrorCode.SecurityDisabled.Message());
        MetadataImage image = call.Node.Image;
        Identity client = rules.IdentityOf(image, PrincipalOf(call));
        AclVerdict verdict = DecideFor(host);

        // Without a host, only the ACLs for all hosts have counted. A range is tried with the address that it is written with.
        IEnumerable<Acl> exceptions =
            from acl in image.Acls.Values
            where host is "" or AclNames.Wildcard && acl.Host != AclNames.Wildcard && client.Matches(acl.Principal)
            let other = DecideFor(acl.Host.Split('/')[0])
            where other.IsAllowed != verdict.IsAllowed
            select Acl.Of(other.Acl!);
        return new()
        {
            ["isAllowed"] = verdict.IsAllowed,
            ["rule"] = verdict.Rule,
            ["acl"] = verdict.Acl is { } by ? Describe(Acl.Of(by)) : null,
            ["exceptions"] = exceptions.Distinct().ToJson(Describe),
        };

        AclVerdict DecideFor(string text) => rules.Decide(
            image.AclIndex, client, ClientAddress.Of(text),
            given.Choice<AclOperation>("operation"), given.Choice<AclResourceType>("type"), given.Text("name"));
    }

    public static Task<JsonObject> CreateAsync(ConsoleCall call)
    {
        Acl acl = Read(call.Given);
        return acl is { PatternType: AclPatternType.Literal, ResourceName: [_, .., '*'], ResourceType: not AclResourceType.User }
            ? throw RefusedCallException.Invalid(
                $"A * in a literal name is no wildcard. For a prefix, give the name {acl.ResourceName[..^1]} and the pattern Prefixed.")
            : EditAsync(call, [acl], static _ => []);
    }

    public static Task<JsonObject> DeleteAsync(ConsoleCall call) => EditAsync(call, [], _ => [Read(call.Given)]);

    /// <summary>Changes ACLs by the rules of <see cref="AclEdit"/>. A call that is refused for a warning passes with confirm.</summary>
    /// <param name="chooseRemoved">Is given all ACLs.</param>
    public static async Task<JsonObject> EditAsync(ConsoleCall call, Acl[] added, Func<Acl[], Acl[]> chooseRemoved)
    {
        Acl[] all = [.. AclRequests.Read(await call.Link.SendCheckedAsync(AclRequests.Describe(AclFilter.Any)).WithoutHostPool())];
        Acl[] removed = chooseRemoved(all);
        AclAuthorizer rules = call.Node.Authorizer ?? throw RefusedCallException.Invalid(ErrorCode.SecurityDisabled.Message());
        Identity own = rules.IdentityOf(call.Node.Image, call.Session.Principal);
        AclEdit edit = new(all, added, removed, new(() => rules.AllowsUnprotected), new(() => new(own, rules.IsSuperUser(own))));
        if (edit.FindRefusal() is { } refusal) throw RefusedCallException.Invalid(refusal);
        if (!call.Given.Flag("confirm") && edit.FindWarning() is { } warning) throw RefusedCallException.Unconfirmed(warning);
        Acl[] created = [.. added, .. edit.Placeholders];
        if (created is not []) await call.Link.SendCheckedAsync(AclRequests.Create(created)).WithoutHostPool();
        if (removed is not []) await call.Link.SendCheckedAsync(AclRequests.Delete(removed.Select(AclFilter.Of))).WithoutHostPool();
        return [];
    }

    // The node knows the token of the caller, but of no other user.
    private static Principal PrincipalOf(ConsoleCall call)
    {
        string text = call.Given.Text("principal");
        string[] groups = PropertyValues.Items(call.Given.TextOrNull("groups") ?? "");
        if (groups.Length == 0 && text == call.Session.Principal.Text) return call.Session.Principal;
        return text.Split(':', 2) is [var type, var name] ? new(type, name) { Groups = new(groups) } : new("", text);
    }

    private static Acl Read(Arguments given) => new(
        Principal: given.Text("principal"), Permission: given.Choice<AclPermission>("permission"),
        Operation: given.Choice<AclOperation>("operation"), Host: given.Text("host"), ResourceType: given.Choice<AclResourceType>("type"),
        ResourceName: given.Text("name"), PatternType: given.Choice<AclPatternType>("pattern"));

    private static JsonObject Describe(Acl acl) => new()
    {
        ["principal"] = acl.Principal,
        ["type"] = acl.ResourceType.ToString(),
        ["name"] = acl.ResourceName,
        ["pattern"] = acl.PatternType.ToString(),
        ["operation"] = acl.Operation.ToString(),
        ["permission"] = acl.Permission.ToString(),
        ["host"] = acl.Host,
    };
}
