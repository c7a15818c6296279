using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.Tls;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Configs;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>kafka-broker user add: a SCRAM user, its ACLs, and the files of its clients.</summary>
internal static class UserTool
{
    // The controller responds before the brokers know the password.
    private const int SpreadMsMax = 30_000;

    public static CommandGroup Commands { get; } = new("user", new GroupCommand(
        "add NAME", "makes a user, its ACLs, and files for Java and librdkafka. A repeat keeps the password",
        [
            BalanceClient.Server, Option.Config,
            new("produce", "TOPICS", "It may create and write these. In all lists of names, 'shop*' is a prefix and '*' is all."),
            new("consume", "TOPICS", "It may read these. Needs --group."),
            new("group", "GROUPS", "It may be a member of these."),
            new("transactional-id", "IDS", "It may use these for transactions."),
            new("monitor", null, "It may read the metrics and run the doctor."),
            new("new-password", null, "Replaces the password. Clients with the old one can no longer log in."),
            new("dir", "DIRECTORY", "Where the files go; by default the current one, or that of your own file."),
        ],
        static (context, names, given) => Add(context, names[0], given)));

    private static void Add(ToolContext context, string user, GivenOptions given)
    {
        if (user is "" or ['.', ..] || !user.All(static letter => char.IsAsciiLetterOrDigit(letter) || "._-@".Contains(letter)))
        {
            throw new ToolFailure("The name is also that of files: use letters, digits and . _ - @, and no dot at the start.");
        }

        if (user is ServerProperties.NodeUser or "ANONYMOUS") throw new ToolFailure($"User:{user} is reserved. Choose another name.");
        Acl[] acls = AclsOf(user, given);
        ClusterConnection connection = ClusterConnection.Choose(context, given);
        string? ownFile = Path.GetFileName(connection.File) == $"{user}.properties" ? Path.GetFullPath(connection.File!) : null;
        string directory = Path.GetFullPath(given.Value("dir") ?? Path.GetDirectoryName(ownFile) ?? ".");
        string file = Path.Combine(directory, $"{user}.properties");
        string pending = $"{file}.new";
        string? kept = PasswordIn(file, user);
        string? fresh = PasswordIn(pending, user) ?? (kept is null || given.Has("new-password") ? ClientFiles.NewPassword() : null);

        // An administrator's interrupted change of its own password may have taken effect.
        if (File.Exists(pending) && ownFile == file && IsRefused(context, connection))
        {
            connection = connection with { Properties = ClientProperties.Read(context, pending) };
        }

        ClientFiles files = FilesFor(connection, user, fresh ?? kept!);
        using ClusterClient client = new(connection.Settings(context));
        bool exists = Exists(client, user);
        if (exists && kept is null && !File.Exists(pending) && !given.Has("new-password"))
        {
            throw new ToolFailure($"User {user} exists, and there is no {file}. Name its --dir, or give it a --new-password.");
        }

        if (!exists && fresh is null && !NamesAnyOf(file, files.Servers))
        {
            throw new ToolFailure($"{file} is for other servers than {files.Servers}, and is left alone. Name another --dir.");
        }

        // The ACLs come first: a broker that accepts the new password then has them too.
        if (acls.Length > 0) client.Call("createAcls", AclRequests.Create(acls), ResponseErrors.First);

        // The password is on the disk before the cluster has it, so that an interruption cannot lose it.
        Directory.CreateDirectory(directory);
        if (fresh is not null) PrivateFiles.Write(pending, files.ForJava);
        if (!exists && fresh is null) context.Say($"The cluster has no user {user}. It gets the password of {file}.");
        if (!exists || fresh is not null) UserCredentials.Set(client, user, files.Mechanism, files.Password);
        files = files with { Servers = LogIn(context, files, isNew: !exists || fresh is not null) };
        foreach ((string name, string text) in files.For(directory))
        {
            string path = Path.Combine(directory, name);
            if (File.Exists(path) && (fresh is null || File.ReadAllText(path) == text)) continue;
            PrivateFiles.KeepPrevious(context, path);
            PrivateFiles.Write(path, text);
        }

        File.Delete(pending);
        if (connection.File is not null) ForgetFirstVoters(context, client, Path.GetDirectoryName(Path.GetFullPath(connection.File))!);
        context.Say($"User {user} can log in. Java takes {user}.properties, and librdkafka {user}.librdkafka.properties, in {directory}.");
    }

    private static bool NamesAnyOf(string file, string servers) => JavaProperties.ReadFile(file).GetValueOrDefault("bootstrap.servers", "")
        .Split(',', StringSplitOptions.TrimEntries).Intersect(servers.Split(',', StringSplitOptions.TrimEntries)).Any();

    /// <summary>
    /// The cluster has now had an election. If two machines later got their first folders again while the third is down, they would vote
    /// as the disks that they have lost.
    /// </summary>
    private static void ForgetFirstVoters(ToolContext context, ClusterClient client, string directory)
    {
        if (!File.Exists(Path.Combine(directory, ClusterAuthority.KeyFile))) return;
        string? clusterId = client.Metadata("listNodes", []).ClusterId;
        try
        {
            NodeFolder.ForgetFirstVoters(directory, clusterId);
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            context.Say($"The folders in {directory} still have the first voters, so run cluster add before you use one. {cause.Message}");
        }
    }

    private static bool IsRefused(ToolContext context, ClusterConnection connection)
    {
        using ClusterClient client = new(connection.Settings(context));
        try
        {
            _ = client.Metadata("listNodes", []);
            return false;
        }
        catch (ServerErrorException refusal) when (refusal.Code == ErrorCode.SaslAuthenticationFailed)
        {
            return true;
        }
    }

    private static Acl[] AclsOf(string user, GivenOptions given)
    {
        if (given.Has("consume") && !given.Has("group")) throw given.Refuse("--consume needs --group, the group.id of the consumers");
        return
        [
            .. Allow(given.Items("produce"), AclResourceType.Topic, [AclOperation.Write, AclOperation.Create]),
            .. Allow(given.Items("consume"), AclResourceType.Topic, [AclOperation.Read]),
            .. Allow(given.Items("group"), AclResourceType.Group, [AclOperation.Read]),
            .. Allow(given.Items("transactional-id"), AclResourceType.TransactionalId, [AclOperation.Write]),
            .. Allow(given.Has("monitor") ? [AclNames.Cluster] : [], AclResourceType.Cluster, [AclOperation.Describe]),
        ];

        IEnumerable<Acl> Allow(string[] names, AclResourceType type, AclOperation[] operations) =>
            from name in names
            let isPrefix = name is [_, .., '*']
            from operation in operations
            select name[..^1].Contains('*', StringComparison.Ordinal) ? throw given.Refuse($"{name}: a * may stand only at the end")
                : new Acl(
                    type, isPrefix ? name[..^1] : name, isPrefix ? AclPatternType.Prefixed : AclPatternType.Literal, $"User:{user}",
                    AclNames.Wildcard, operation, AclPermission.Allow);
    }

    private static string? PasswordIn(string file, string user)
    {
        if (!File.Exists(file)) return null;
        JaasModule? module =
            JavaProperties.ReadFile(file).TryGetValue("sasl.jaas.config", out string? text) ? JaasText.ReadModule(text) : null;
        return module?.Option("username") == user && module.Option("password") is { } password && !ConfigProviders.IsVariable(password)
            ? password : throw new ToolFailure($"{file} has no password of {user}, and is left alone. Name another --dir.");
    }

    private static bool Exists(ClusterClient client, string user) => client.Call(
        "describeUserScramCredentials", new DescribeUserScramCredentialsRequest { Users = [new() { Name = user }] },
        static response => (response.ErrorCode, response.ErrorMessage)).Results is not [{ ErrorCode: ErrorCode.ResourceNotFound }];

    /// <summary>The user gets the listener that this command uses, or on a node the first one with SCRAM.</summary>
    private static ClientFiles FilesFor(ClusterConnection connection, string user, string password)
    {
        IEnumerable<ClientFiles> choices = connection.Node is { } node
            ? from listener in node.Listeners.OrderBy(listener => listener.Name == node.InterBrokerListener)
              where listener is { HasSasl: true, IsController: false }
              let properties = new ListenerProperties(listener.Name, node.Resolver)
              from mechanism in properties.Items("sasl.enabled.mechanisms").Where(UserCredentials.IsMechanism)
              select Make(NodeIdentity.AddressOf(listener), listener.SecurityProtocol, mechanism, properties)
            : [Make(
                connection.Servers, connection.Properties.GetValueOrDefault("security.protocol", "").ToUpperInvariant(),
                connection.Properties.GetValueOrDefault("sasl.mechanism", ""), ListenerProperties.OfClient(connection.Properties))];
        return choices.FirstOrDefault(static files => files.Protocol is "SASL_SSL" or "SASL_PLAINTEXT") ?? throw new ToolFailure(
            $"No listener with SCRAM is known. Set {ClusterConnection.Variable} to the administrator's file, or run this on a broker "
            + "that has such a listener.");

        ClientFiles Make(string servers, string protocol, string mechanism, ListenerProperties properties)
        {
            var trusted = protocol == "SASL_SSL" ? new TlsStores(properties, static _ => { }, isServer: false).Now().Trusted : null;
            return new(user, password, servers, trusted is null ? null : CertificateCheck.PemOf(trusted))
            {
                Protocol = protocol,
                Mechanism = UserCredentials.IsMechanism(mechanism) ? mechanism : ClientFiles.DefaultMechanism,
            };
        }
    }

    /// <returns>The servers, with the brokers that they have named.</returns>
    private static string LogIn(ToolContext context, ClientFiles files, bool isNew)
    {
        IEnumerable<string> servers = files.Servers.Split(',');
        return context.Poll(LogsIn, SpreadMsMax) ? string.Join(',', servers)
            : throw new ToolFailure($"A broker still refuses the new password of {files.User}. Run the doctor, and repeat this command.");

        bool LogsIn()
        {
            using ClusterClient client = new(ClientProperties.Settings(context, files.Servers, JavaProperties.Parse(files.ForJava)));
            try
            {
                var brokers = client.Metadata("listNodes", []).Brokers;
                foreach (var broker in brokers) _ = client.BrokerIfReachable(broker.NodeId);
                servers = servers.Union(brokers.Select(static broker => NodeIdentity.Join(broker.Host, broker.Port)));
                return true;
            }
            catch (ServerErrorException refusal) when (refusal.Code == ErrorCode.SaslAuthenticationFailed)
            {
                if (!isNew) throw new ToolFailure($"{files.User}.properties has a wrong password. --new-password replaces it.");
                return false;
            }
        }
    }
}
