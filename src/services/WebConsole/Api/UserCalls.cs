using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>The users of SCRAM.</summary>
internal static class UserCalls
{
    private const int Iterations = 8192;

    public static async Task<JsonObject> ListAsync(ConsoleCall call)
    {
        var response = await call.Link.SendAsync(new DescribeUserScramCredentialsRequest { Users = null }).WithoutHostPool();
        RefusedCallException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        IEnumerable<JsonObject> rows =
            from user in response.Results
            from credential in user.CredentialInfos
            select new JsonObject
            {
                ["user"] = user.User,
                ["mechanism"] = ScramHash.Of(credential.Mechanism)?.Mechanism,
                ["iterations"] = credential.Iterations,
            };
        return call.PageOf(rows);
    }

    /// <summary>
    /// Replaces the password for all mechanisms that the user has, because the old one would stay valid with the other. Then it closes the
    /// user's connections, unless they are to be kept.
    /// </summary>
    public static async Task<JsonObject> SetAsync(ConsoleCall call)
    {
        bool isNew = call.Given.Flag("isNew");
        (string user, string password) = (call.Given.Text("user"), call.Given.Text("password"));
        ScramHash[] known = await FindMechanismsAsync(call, user).WithoutHostPool();
        await RequireNoNodeAsync(call, user, "run kafka-broker user add --new-password --accept-node-user").WithoutHostPool();
        if (isNew && known is not []) throw RefusedCallException.Invalid($"User {user} exists. You can change its password in the list.");
        if (known is [] && (UserRules.CheckUnreserved(user) ?? UserRules.CheckNewName(user)) is { } refusal)
        {
            throw RefusedCallException.Invalid(refusal);
        }

        if (known is [] && ListsOf(call.Node).Where(list => UserRules.IsIn(user, list.Key, list.Value)).ToArray() is [_, ..] lists)
        {
            throw RefusedCallException.Invalid(
                UserRules.OfListedName(user, lists.Select(static list => list.Key), "run kafka-broker user add --accept-groups"));
        }

        ScramHash[] hashes = known is not [] && call.Given.TextOrNull("mechanism") is null ? known : [.. known.Union([HashOf(call.Given)])];
        foreach (ScramHash added in hashes.Except(known)) RequireListener(call.Node, added);

        bool disconnects = known is not [] && !call.Given.Flag("keepConnections");
        using UserDisconnect disconnect = new(call);
        if (disconnects) await disconnect.ConnectAsync().WithoutHostPool();

        // A request may name a user only once.
        var credentials = Array.ConvertAll(hashes, hash => ConfigRequests.Credential(user, password, hash, Iterations));
        foreach (var credential in credentials)
        {
            await disconnect.Link.SendCheckedAsync(new AlterUserScramCredentialsRequest { Upsertions = [credential] }).WithoutHostPool();
        }

        return disconnects ? await disconnect.RunAsync(user, credentials[^1].Salt).WithoutHostPool() : [];
    }

    /// <summary>
    /// Removes a user as kafka-broker user remove does, and returns the lists in the node's file that still name it. If a mechanism is
    /// given and the user has another, only that password is removed.
    /// </summary>
    public static async Task<JsonObject> DeleteAsync(ConsoleCall call)
    {
        string user = call.Given.Text("user");
        ScramHash[] known = await FindMechanismsAsync(call, user).WithoutHostPool();
        ScramHash[] removed = call.Given.TextOrNull("mechanism") is null ? known : [.. known.Intersect([HashOf(call.Given)])];
        if (removed is []) throw new RefusedCallException(HttpStatusCode.NotFound, $"User {user} has no such password.");
        int[] silent = await RequireNoNodeAsync(call, user, confirmation: null).WithoutHostPool();
        if ((UserRules.CheckUnreserved(user) ?? UserRules.CheckOther(user, call.Session.Principal.Text)) is { } refusal)
        {
            throw RefusedCallException.Invalid(refusal);
        }

        if (!call.Given.Flag("confirm") && UserRules.WarnOfSilentNodes(user, silent) is { } warning)
        {
            throw RefusedCallException.Unconfirmed(warning);
        }

        // The password goes last, so that the user stays in the list until all has succeeded.
        string[] staying = removed.Length == known.Length ? await RevokeAsync(call, user).WithoutHostPool() : [];
        foreach (ScramHash hash in removed)
        {
            AlterUserScramCredentialsRequest request = new() { Deletions = [new() { Name = user, Mechanism = hash.Number }] };
            await call.Link.SendCheckedAsync(request).WithoutHostPool();
        }

        JsonObject outcome = [];
        if (removed.Length == known.Length)
        {
            using UserDisconnect disconnect = new(call);
            await disconnect.ConnectAsync().WithoutHostPool();
            outcome = await disconnect.RunAsync(user, ReadOnlyMemory<byte>.Empty).WithoutHostPool();
        }

        outcome["lists"] = staying.ToJson(static list => list);
        return outcome;
    }

    private static async Task<string[]> RevokeAsync(ConsoleCall call, string user)
    {
        MetadataImage image = call.Node.Image;
        AclAuthorizer? authorizer = call.Node.Authorizer;
        if (authorizer?.IsSuperUser(authorizer.IdentityOf(image, new(Principal.UserType, user))) == true)
        {
            throw RefusedCallException.Invalid(UserRules.OfSuperUser(user));
        }

        ILookup<bool, KeyValuePair<string, string>> isDynamic = ListsOf(call.Node).Where(list => UserRules.IsIn(user, list.Key, list.Value))
            .ToLookup(list => image.ConfigsOf(ConfigResource.AllBrokers).ContainsKey(list.Key));
        if (isDynamic.Contains(true))
        {
            var changes = isDynamic[true].Select(list => (list.Key, (string?)UserRules.Without(user, list.Value)));
            await call.Link.SendCheckedAsync(ConfigRequests.Alter(ConfigResourceType.Broker, "", changes)).WithoutHostPool();
        }

        if (authorizer is not null) await AclCalls.EditAsync(call, [], all => UserRules.GrantsOf(user, all)).WithoutHostPool();
        return [.. isDynamic[false].Select(static list => list.Key)];
    }

    // This request needs a permission, so it comes before all that the node tells of its own properties.
    private static async Task<ScramHash[]> FindMechanismsAsync(ConsoleCall call, string user)
    {
        var response = await call.Link.SendAsync(new DescribeUserScramCredentialsRequest { Users = [new() { Name = user }] })
            .WithoutHostPool();
        RefusedCallException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        return [.. response.Results.SelectMany(static result => result.CredentialInfos).Select(each => ScramHash.Of(each.Mechanism)!)];
    }

    // A dynamic property replaces that of the file.
    private static IEnumerable<KeyValuePair<string, string>> ListsOf(IConsoleNode node) =>
        node.Image.ConfigsOf(ConfigResource.AllBrokers).Concat(node.Config.Resolver.StaticConfigs).DistinctBy(static list => list.Key);

    /// <summary>Asks every broker, because each may have a user of its own. Returns those that did not respond.</summary>
    private static async Task<int[]> RequireNoNodeAsync(ConsoleCall call, string user, string? confirmation)
    {
        MetadataImage image = call.Node.Image;
        var others = image.Brokers.Values.Where(broker => broker.Id != call.Node.Config.NodeId).ToArray();
        int[] asked = [.. from broker in others where !broker.IsFenced && broker.IsOwn() select broker.Id];
        DescribeFindingsResponse?[] responses =
            await Task.WhenAll(asked.Select(broker => call.Link.TrySendAsync(new DescribeFindingsRequest(), broker))).WithoutHostPool();
        string[] nodeUsers =
            [.. NodePasswords.UsersOf(call.Node.Config, image), .. responses.SelectMany(static node => node?.NodeUsers ?? [])];
        if (UserRules.CheckNoNode(user, nodeUsers, confirmation) is { } refusal) throw RefusedCallException.Invalid(refusal);
        return [.. from broker in others where broker.IsFenced select broker.Id, .. asked.Where((_, index) => responses[index] is null)];
    }

    // A cluster without SASL may be given its users before it is secured.
    private static void RequireListener(IConsoleNode node, ScramHash hash)
    {
        string[] enabled = [.. node.Listeners.SelectMany(static listener => listener.Sasl?.Mechanisms ?? []).Distinct()];
        if (enabled is [] || enabled.Contains(hash.Mechanism)) return;
        throw RefusedCallException.Invalid(
            $"No listener of this node has {hash.Mechanism} in sasl.enabled.mechanisms. They have {string.Join(", ", enabled)}.");
    }

    private static ScramHash HashOf(Arguments given) => ScramHash.Of(given.Text("mechanism"))
        ?? throw RefusedCallException.Invalid($"mechanism: expected {ScramHash.Sha256.Mechanism} or {ScramHash.Sha512.Mechanism}.");
}
