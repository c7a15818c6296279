using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Configs;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>Lists and removes the users of a cluster, and changes their rights. None of that needs a user's files.</summary>
/// <param name="login">The user that the command's properties name, if any.</param>
internal sealed class ClusterUsers(ToolContext context, ClusterClient client, string? login = null)
{
    private const string AllowEveryone = StaticSecurity.AllowEveryone;
    private const string SuperUsers = StaticSecurity.SuperUsers;

    /// <summary>The values that DescribeConfigs hides. Apache Kafka tells none.</summary>
    private Dictionary<string, string> BrokerValues => field ??= PropertyCheck.ValuesIn(Describe());

    /// <summary>Whether everybody may perhaps use a resource without ACLs.</summary>
    public Lazy<bool> MayBeOpen => field ??= new(() =>
        !SaysClosed() && IsSet(AllowEveryone) != false && BrokerValues.GetValueOrDefault(AllowEveryone) != "false");

    /// <summary>The client of this command; null if it is unknown.</summary>
    public Lazy<Requester?> Caller => field ??= new(() => client.Retry("describeIdentity", () =>
        client.Any().Serves(ApiKey.DescribeIdentity) ? Requester.Of(client.Any().Call(new DescribeIdentityRequest()))
        : login is null ? null : new Requester(new(UserRules.PrincipalOf(login)), IsSuperUser: false)));

    // Each may have a user of its own. Null for a broker that does not respond.
    private Dictionary<int, string[]?> UsersByBroker =>
        field ??= client.DescribeRegisteredBrokers().Select(static broker => broker.BrokerId).ToDictionary(static id => id, UsersOf);

    private IEnumerable<string> NodeUsers => UsersByBroker.Values.SelectMany(static users => users ?? []);

    public bool HasPassword(string user) => ReadMechanisms(user).Count > 0;

    public HashSet<string> ReadUsersWithPassword() => [.. ReadMechanisms(user: null).Keys];

    public bool IsSuperUser(string user) => ListsWith(user).Contains(SuperUsers);

    /// <summary>The principals of the groups whose lists have the user.</summary>
    public IEnumerable<string> GroupsOf(string user) => ListsWith(user).Except([SuperUsers]).Select(GroupOf);

    /// <summary>Null if the user may be removed.</summary>
    public string? FindObstacleToRemoval(string user) =>
        UserRules.CheckNoNode(user, NodeUsers, confirmation: null)
        ?? UserRules.CheckOther(user, user == login ? UserRules.PrincipalOf(user) : Caller.Value?.Identity.User)
        ?? (IsSuperUser(user) ? UserRules.OfSuperUser(user) : null);

    /// <summary>Null if every broker has said which user it needs.</summary>
    public string? WarnOfSilentNodes(string user) =>
        UserRules.WarnOfSilentNodes(user, [.. from broker in UsersByBroker where broker.Value is null select broker.Key]);

    /// <summary>All that <see cref="Remove"/> does, except for the ACLs, and without a question.</summary>
    public void RemoveAccount(string user)
    {
        if (ReadListsWith(user).Any(static list => list.IsDynamic)) LeaveGroups(user);
        foreach (ScramHash hash in ReadMechanisms(user).GetValueOrDefault(user, [])) RemovePassword(user, hash);
        new UserDisconnect(context, client, user).AfterRemoval();
    }

    /// <summary>Refuses a name that a list of a group has: that may be left from an earlier user.</summary>
    public void RequireNoGroups(string user, Option confirmation)
    {
        if (ListsWith(user).Except([SuperUsers]).ToArray() is not [_, ..] lists) return;
        throw new ToolFailure(UserRules.OfListedName(user, lists, $"give --{confirmation.Name}"));
    }

    /// <summary>Also for the user's other mechanism, where the old password would stay valid. Returns the last salt.</summary>
    public ReadOnlyMemory<byte> SetPassword(string user, string mechanism, string password)
    {
        IEnumerable<string> known = ReadMechanisms(user).GetValueOrDefault(user, []).Select(static hash => hash.Mechanism);
        foreach (string each in known.Except([mechanism])) UserCredentials.Set(client, user, each, password);
        return UserCredentials.Set(client, user, mechanism, password);
    }

    /// <param name="confirmation">The option that would allow a new password.</param>
    public void RequireNoNode(string user, Option confirmation)
    {
        string? refusal = UserRules.CheckNoNode(user, NodeUsers, $"give --{confirmation.Name}");
        if (refusal is not null) throw new ToolFailure(refusal);

        // A leaked password must be replaced at once, also during an outage.
        if (HasPassword(user) && WarnOfSilentNodes(user) is { } warning) Say([$"Warning: {warning}"]);
    }

    /// <summary>Creates the ACLs, and says what the user can then delete.</summary>
    public void Grant(string user, Acl[] acls, GivenOptions given)
    {
        Acl[] all = ReadAcls();
        Require(new(all, acls, [], MayBeOpen, Caller), given);
        if (acls.Length > 0) client.Call("createAcls", AclRequests.Create(acls), ResponseErrors.First);
        Say(UserRights.Explain(user, [.. all.Union(acls)], () => client.Metadata("listTopics").Topics.Select(static topic => topic.Name!)));
    }

    /// <summary>Deletes the ACLs, but for those that the user's other rights need too.</summary>
    public void Revoke(string user, Acl[] acls, GivenOptions given)
    {
        Acl[] all = ReadAcls();
        Acl[] own = Array.FindAll(all, acl => acl.Principal == UserRules.PrincipalOf(user));
        Acl[] removed = [.. own.Intersect(acls).Except(UserRights.NeededBy(user, [.. own.Except(acls)]))];
        if (removed is [])
        {
            throw new ToolFailure(
                $"User {user} has no ACLs for just these permissions. kafka-broker user list shows them; name a prefix as it was granted.");
        }

        AclEdit edit = new(all, [], removed, MayBeOpen, Caller);
        Require(edit, given);
        if (edit.Placeholders is not []) client.Call("createAcls", AclRequests.Create(edit.Placeholders), ResponseErrors.First);
        client.Call("deleteAcls", AclRequests.Delete(removed.Select(AclFilter.Of)), ResponseErrors.First);
        Say(UserRights.Lines(removed).Select(static line => $"Removed: {line}").Concat(
            from wide in all.Except(removed)
            where wide.Principal == AclNames.AnyUser || wide.Principal == UserRules.PrincipalOf(user)
            where removed.Any(acl => UserRights.Includes(wide, acl))
            select $"Warning: this ACL still gives it some of these permissions: {wide}"));
        if (IsSuperUser(user)) context.Say($"Warning: {user} is in {SuperUsers}, and so keeps all permissions.");

        // The other rights are gone all the same, because that is the safe side.
        if (UserRights.FindNotHeld(acls, own) is [_, ..] missing)
        {
            throw new ToolFailure(
                $"Nothing was revoked for {string.Join(", ", missing)}, because {user} has no such ACLs. Check kafka-broker user list.");
        }
    }

    public void List(bool asJson)
    {
        Dictionary<string, ScramHash[]> mechanisms = ReadMechanisms(user: null);
        string prefix = UserRules.PrincipalOf("");
        ILookup<string, Acl> acls = ReadAcls(isQuiet: asJson).Where(acl => acl.Principal.StartsWith(prefix, StringComparison.Ordinal))
            .ToLookup(acl => acl.Principal[prefix.Length..]);
        string[] users = [.. mechanisms.Keys.Union(acls.Select(static own => own.Key)).Order(StringComparer.Ordinal)];
        if (asJson)
        {
            context.Say($$"""{"users":[{{string.Join(',', users.Select(user => JsonOf(user, MechanismsOf(user), acls[user])))}}]}""");
            return;
        }

        foreach (string user in users)
        {
            IEnumerable<string> facts = MechanismsOf(user).DefaultIfEmpty(user == AclNames.Wildcard ? "every user" : "no password")
                .Concat(ListsWith(user).Select(static list => list == SuperUsers ? "super user" : $"in {list}"));
            Say([$"{user}: {string.Join(", ", facts)}", .. UserRights.Lines(acls[user]).Select(static line => $"  {line}")]);
        }

        IEnumerable<string> MechanismsOf(string user) => mechanisms.GetValueOrDefault(user, []).Select(static hash => hash.Mechanism);
    }

    public void Remove(string user, GivenOptions given)
    {
        if (FindObstacleToRemoval(user) is { } obstacle) throw new ToolFailure(obstacle);
        if (!BrokerValues.ContainsKey(SuperUsers)) context.Say($"The broker hides its {SuperUsers}. Make sure that {user} is not one.");
        ScramHash[] mechanisms = ReadMechanisms(user).GetValueOrDefault(user, []);
        Acl[] all = ReadAcls();
        Acl[] own = Array.FindAll(all, acl => acl.Principal == UserRules.PrincipalOf(user));
        Acl[] grants = UserRules.GrantsOf(user, all);
        PropertySetting[] lists = ReadListsWith(user);
        string[] dynamic = [.. lists.Where(static list => list.IsDynamic).Select(static list => list.Name)];
        if (mechanisms is [] && grants is [] && dynamic is [])
        {
            throw new ToolFailure($"There is no user {user}. kafka-broker user list shows the users.");
        }

        Say(UserRights.Lines(own.Except(grants)).Concat(
            from list in lists
            where !list.IsDynamic
            select $"its place in {list.Name} of the nodes' {(list.Source == PropertySource.File ? "server.properties" : "variables")}. "
                + $"To end it, run on each node: kafka-broker nodes restart --set {ShellText.Assignment(list.Name, Without(user, list))}")
            .Select(static kept => $"This stays: {kept}"));

        if (mechanisms is not [] && WarnOfSilentNodes(user) is { } warning) Say([$"Warning: {warning}"]);
        RecoveryPlan plan = new(context, given);
        if (dynamic is not []) plan.Add($"take {user} out of {context.Printable(string.Join(", ", dynamic))}", () => LeaveGroups(user));
        if (grants is not []) PlanRemoval(plan, grants, all);

        foreach (ScramHash hash in mechanisms)
        {
            plan.Add($"remove the password of {user} for {hash.Mechanism}", () => RemovePassword(user, hash));
        }

        plan.Add(
            $"close the connections of {user}, and delete its delegation tokens", new UserDisconnect(context, client, user).AfterRemoval);
        plan.Run($"User {user} is removed. Delete its files, or user add would set their password again.");
    }

    private static string Without(string user, PropertySetting list) => UserRules.Without(user, list.Value!);

    private static string GroupOf(string list) => $"Group:{list[AclGroupProperties.ListPrefix.Length..]}";

    // A request may name a user only once.
    private void RemovePassword(string user, ScramHash hash) => client.Call(
        "alterUserScramCredentials", new AlterUserScramCredentialsRequest { Deletions = [new() { Name = user, Mechanism = hash.Number }] },
        ResponseErrors.First);

    private string[]? UsersOf(int brokerId)
    {
        string[]? users = null;
        client.Attempt(() => users = client.BrokerIfReachable(brokerId) switch
        {
            null => null,
            var broker => broker.Serves(ApiKey.DescribeFindings) ? broker.Call(new DescribeFindingsRequest()).NodeUsers : [],
        });
        return users;
    }

    private DescribeFindingsResponse Describe() => client.Retry("describeFindings", () =>
        client.Any().Serves(ApiKey.DescribeFindings) ? client.Any().Call(new DescribeFindingsRequest()) : new DescribeFindingsResponse());

    /// <summary>The lists of groups that name the user, also those of a file that a dynamic one replaces.</summary>
    private PropertySetting[] ReadListsWith(string user) =>
        [.. (NodeConfiguration.From(Describe())?.Settings ?? []).Where(setting => UserRules.IsIn(user, setting.Name, setting.Value))];

    // The lists are read again, because they may have changed during the question.
    private void LeaveGroups(string user)
    {
        IEnumerable<(string, string?)> changes =
            ReadListsWith(user).Where(static list => list.IsDynamic).Select(list => (list.Name, (string?)Without(user, list)));
        client.Call("incrementalAlterConfigs", ConfigRequests.Alter(ConfigResourceType.Broker, "", changes), ResponseErrors.First);
    }

    private string JsonOf(string user, IEnumerable<string> mechanisms, IEnumerable<Acl> acls)
    {
        string[] lists = ListsWith(user);
        string isSuperUser = !BrokerValues.ContainsKey(SuperUsers) ? "null" : lists.Contains(SuperUsers) ? "true" : "false";
        IEnumerable<string> groups = lists.Except([SuperUsers]).Select(static list => list[AclGroupProperties.ListPrefix.Length..]);
        IEnumerable<string> entries = acls.Select(static acl =>
            $"{{\"permission\":\"{acl.Permission}\",\"operation\":\"{acl.Operation}\",\"resourceType\":\"{acl.ResourceType}\","
            + $"\"resourceName\":{Json.Quote(acl.ResourceName)},\"patternType\":\"{acl.PatternType}\",\"host\":{Json.Quote(acl.Host)}}}");
        return $"\n{{\"name\":{Json.Quote(user)},\"mechanisms\":[{string.Join(',', mechanisms.Select(Json.Quote))}],"
            + $"\"superUser\":{isSuperUser},\"groups\":[{string.Join(',', groups.Select(Json.Quote))}],"
            + $"\"acls\":[{string.Join(',', entries.Order(StringComparer.Ordinal))}]}}";
    }

    private void Require(AclEdit edit, GivenOptions given)
    {
        if (edit.FindRefusal() is { } refusal) throw new ToolFailure(ShellText.OneLine(refusal));
        if (edit.FindWarning() is not { } warning) return;
        Say([$"Warning: {warning}"]);
        if (given.Has(RecoveryPlan.Yes.Name) || context.Agrees("Continue?")) return;
        throw new ToolFailure("Nothing was changed. In a script, give --yes.");
    }

    private void PlanRemoval(RecoveryPlan plan, Acl[] grants, Acl[] all)
    {
        Acl[] placeholders = new AclEdit(all, [], grants, MayBeOpen, Caller).Placeholders;
        if (placeholders is not [])
        {
            plan.Add(
                $"add ACLs for {AclPlaceholders.Principal}, so that {AllowEveryone} opens nothing:{Indented(placeholders)}",
                () => client.Call("createAcls", AclRequests.Create(placeholders), ResponseErrors.First));
        }

        plan.Add(
            $"remove the ACLs of {grants[0].Principal}:{Indented(grants)}",
            () => client.Call("deleteAcls", AclRequests.Delete(grants.Select(AclFilter.Of)), ResponseErrors.First));

        static string Indented(Acl[] acls) => string.Concat(UserRights.Lines(acls).Select(static line => $"\n      {line}"));
    }

    /// <summary>The properties that name the user: super.users, and the lists of groups.</summary>
    private string[] ListsWith(string user)
    {
        string principal = UserRules.PrincipalOf(user);
        string[] groups = [.. BrokerValues.Keys.Where(name => AclGroupProperties.IsList(name) && MembersOf(name).Contains(principal))];
        return MembersOf(SuperUsers).Intersect(groups.Select(GroupOf).Append(principal)).Any() ? [SuperUsers, .. groups] : groups;

        string[] MembersOf(string list) => AclGroupProperties.MembersIn(BrokerValues.GetValueOrDefault(list, ""));
    }

    // Unlike the property, this needs only DESCRIBE on the cluster, which every administrator has.
    private bool SaysClosed() => client.Retry("describeMirrors", () => client.Any().Serves(ApiKey.DescribeMirrors)
        && client.Any().Call(new DescribeMirrorsRequest()) is { ErrorCode: ErrorCode.None, AllowsEveryone: 0 });

    /// <summary>Null if the caller may not know.</summary>
    private bool? IsSet(string property) => client.Retry<bool?>("describeConfigs", () =>
    {
        foreach (var broker in client.Metadata("listNodes", []).Brokers)
        {
            if (client.BrokerIfReachable(broker.NodeId) is not { } server) continue;
            var result = server.Call(ConfigRequests.Describe(ConfigResourceType.Broker, [$"{broker.NodeId}"], [property])).Results[0];
            if (result.ErrorCode == ErrorCode.None) return result.Configs is not [];
        }

        return null;
    });

    /// <summary>By user; of all users for null.</summary>
    private Dictionary<string, ScramHash[]> ReadMechanisms(string? user) => client.Call(
            "describeUserScramCredentials",
            new DescribeUserScramCredentialsRequest { Users = user is null ? null : [new() { Name = user }] },
            static response => (response.ErrorCode, response.ErrorMessage))
        .Results.Where(static result => result.ErrorCode != ErrorCode.ResourceNotFound)
        .ToDictionary(static result => result.User, static result => result.CredentialInfos.ToArray(each => ScramHash.Of(each.Mechanism)!));

    private Acl[] ReadAcls(bool isQuiet = false)
    {
        try
        {
            return [.. AclRequests.Read(client.Call("describeAcls", AclRequests.Describe(AclFilter.Any), ResponseErrors.First))];
        }
        catch (ServerErrorException refusal) when (refusal.Code == ErrorCode.SecurityDisabled)
        {
            if (!isQuiet) context.Say("This broker has no authorizer, so every user may do everything.");
            return [];
        }
    }

    private void Say(IEnumerable<string> lines)
    {
        foreach (string line in lines) context.Say(ShellText.OneLine(line));
    }
}
