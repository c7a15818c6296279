using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Broker.Tests.Security;

/// <summary>A connection ends when its access is revoked, and at no other change of credentials.</summary>
public sealed class RevocationTests
{
    private static readonly ScramHash[] Hashes = [ScramHash.Sha256, ScramHash.Sha512];

    private static readonly (string, string) Tokens = ("delegation.token.secret.key", "k");

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task After_any_changes_exactly_the_connections_of_revoked_users_and_tokens_are_closed(int seed)
    {
        Random random = new(seed);
        await using TestBroker broker = await SecuredBroker.StartAsync(Tokens);
        using TestClient admin = await broker.ConnectAsync();
        HashSet<(string User, ScramHash Hash)> credentials = [];
        List<(TestClient Client, string User, bool IsByToken)> open = [];
        for (int step = 0; step < 40; step++)
        {
            (string user, ScramHash hash) = ($"u{random.Next(2)}", Hashes[random.Next(2)]);
            (bool closesAll, bool closesTokens) = (false, false);
            switch (credentials.Contains((user, hash)) ? random.Next(7) : 0)
            {
                case 0:
                    await broker.AddUserAsync(hash, user, "secret");
                    credentials.Add((user, hash));
                    break;
                case 1 or 2:
                    await admin.CallAsync(Deletion(user, hash), 0);
                    credentials.Remove((user, hash));
                    closesAll = credentials.All(each => each.User != user);
                    break;
                case 3:
                    closesTokens = random.Next(2) == 0;
                    closesAll = !closesTokens;
                    await admin.CallAsync(new DisconnectUserRequest { User = user, DeleteTokens = closesTokens }, 0);
                    break;
                default:
                    TestClient owner = await LogInAsync(broker, new ScramClient(hash, user, "secret", "n"));
                    open.AddRange([(owner, user, false), (await LogInAsync(broker, await CreateTokenAsync(owner)), user, true)]);
                    break;
            }

            foreach (var each in open.ToArray())
            {
                bool isRevoked = each.User == user && (closesAll || (closesTokens && each.IsByToken));
                Assert.True(isRevoked ? await each.Client.IsClosedByBrokerAsync() : await IsServedAsync(each.Client), $"step {step}");
                if (isRevoked && open.Remove(each)) each.Client.Dispose();
            }
        }

        open.ForEach(static each => each.Client.Dispose());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_waiting_fetch_and_an_unfinished_authentication_end_too(bool isRemoved)
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(("allow.everyone.if.no.acl.found", "true"));
        await broker.CreateTopicAsync("orders");
        await broker.AddUserAsync(ScramHash.Sha256, "dora", "secret");
        using TestClient admin = await broker.ConnectAsync(), halfway = await broker.ConnectAsync("CLIENTS");
        using TestClient reader = await LogInAsync(broker, new ScramClient(ScramHash.Sha256, "dora", "secret", "n"));
        FetchRequest fetch = TestRequests.Fetch("orders", 0);
        (fetch.MinBytes, fetch.MaxWaitMs) = (1, 600_000);
        await reader.SendAsync(fetch, 12);
        await UntilAsync(() => broker.Server.DelayedFetchCount == 1);
        await BeginAuthenticationAsync(halfway, new(ScramHash.Sha256, "dora", "secret", "n"));

        if (isRemoved) await admin.CallAsync(Deletion("dora", ScramHash.Sha256), 0);
        else Assert.Equal(2, (await admin.CallAsync(new DisconnectUserRequest { User = "dora" }, 0)).ClosedConnections);

        Assert.True(await reader.IsClosedByBrokerAsync());
        Assert.True(await halfway.IsClosedByBrokerAsync());
    }

    [Fact]
    public async Task Connections_end_before_a_removal_is_used_and_so_do_those_that_authenticate_until_then()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        await broker.AddUserAsync(ScramHash.Sha256, "dora", "secret");
        using TestClient admin = await broker.ConnectAsync();
        using TestClient early = await LogInAsync(broker, new ScramClient(ScramHash.Sha256, "dora", "secret", "n"));
        using ManualResetEventSlim mayPublish = new();
        broker.Server.Metadata.Subscribe((_, _, changes) =>
        {
            if (changes.RemovedUsers.Count > 0) mayPublish.Wait(TimeSpan.FromMinutes(1));
        });

        Task removal = admin.CallAsync(Deletion("dora", ScramHash.Sha256), 0);
        Assert.True(await early.IsClosedByBrokerAsync());
        using TestClient late = await LogInAsync(broker, new ScramClient(ScramHash.Sha256, "dora", "secret", "n"));
        mayPublish.Set();
        await removal;

        Assert.True(await late.IsClosedByBrokerAsync());
    }

    [Fact]
    public async Task A_connection_that_deletes_a_thousand_users_with_its_own_stays_open()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        await broker.AddUserAsync(ScramHash.Sha512, "root", "secret");
        using TestClient own = await LogInAsync(broker, new ScramClient(ScramHash.Sha512, "root", "secret", "n"));
        IEnumerable<string> users = Enumerable.Range(0, 1_000).Select(static number => $"service-account-{number}@example.com");

        await own.CallAsync(
            new AlterUserScramCredentialsRequest
            {
                Deletions = [.. users.Append("root").SelectMany(static user => Deletion(user, ScramHash.Sha512).Deletions)],
            },
            0);
        await UntilAsync(() => broker.Server.Metadata.Image.ScramCredentials.Count == 0);

        Assert.True(await IsServedAsync(own));
    }

    [Fact]
    public void A_user_who_is_removed_and_added_between_two_images_counts_as_removed()
    {
        UserScramCredentialRecord ann = Credential("ann", 1), bob = Credential("bob", 1), newBob = Credential("bob", 2);
        DelegationTokenRecord token = new() { TokenId = "t" };
        MetadataImage before = SnapshotImage.Of([ann, bob, token], 1, 1, MetadataImage.Empty).Image;
        MetadataDelta delta = new(before);
        IMessage[] records = [Credential("ann", 2), new RemoveUserScramCredentialRecord { Name = "bob", Mechanism = 1 }, newBob];
        foreach (IMessage record in records) delta.Apply(record);
        MetadataChanges bySnapshot = SnapshotImage.Of([Credential("ann", 1), newBob], 9, 1, before).Changes;

        Assert.Equal("bob", Assert.Single(delta.Changes.RemovedUsers));
        Assert.Equal(("bob", "t"), (Assert.Single(bySnapshot.RemovedUsers), Assert.Single(bySnapshot.RemovedTokens)));

        static UserScramCredentialRecord Credential(string user, byte key) =>
            new() { Name = user, Mechanism = 1, StoredKey = new[] { key } };
    }

    [Fact]
    public async Task The_connection_that_asks_stays_open_and_so_do_those_of_nodes()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(
            ("inter.broker.listener.name", "CLIENTS"), ("sasl.mechanism.inter.broker.protocol", "PLAIN"),
            ("listener.name.clients.plain.sasl.jaas.config", "a.Module required username=peer password=secret user_peer=secret;"));
        await broker.AddUserAsync(ScramHash.Sha256, "root", "secret");
        await broker.AddUserAsync(ScramHash.Sha256, "peer", "secret");
        using TestClient node = await LogInAsync(broker, new PlainClient("peer", "secret"));
        using TestClient asking = await LogInAsync(broker, new ScramClient(ScramHash.Sha256, "root", "secret", "n"));
        using TestClient posing = await LogInAsync(broker, new ScramClient(ScramHash.Sha256, "root", "secret", "n"));
        posing.ClientId = "broker-2-fetcher-0";
        ApiVersionsRequest claim = new() { ClientSoftwareName = "kafka-compat-broker", ClientSoftwareVersion = "1" };
        foreach (TestClient client in (TestClient[])[node, posing]) await client.CallAsync(claim, 3);
        var clients = (await asking.CallAsync(new DescribeClientsRequest(), 0)).Clients;

        DisconnectUserResponse ofNode = await asking.CallAsync(new DisconnectUserRequest { User = "peer" }, 0);
        DisconnectUserResponse ofRoot = await asking.CallAsync(new DisconnectUserRequest { User = "root" }, 0);
        await asking.CallAsync(Deletion("peer", ScramHash.Sha256), 0);
        await asking.CallAsync(Deletion("root", ScramHash.Sha256), 0);

        Assert.Equal((0, 1, 1), (ofNode.ClosedConnections, ofNode.NodeConnections, ofRoot.ClosedConnections));
        Assert.True(await posing.IsClosedByBrokerAsync());
        Assert.True(await IsServedAsync(node) && await IsServedAsync(asking));
        Assert.Equal("peer", Assert.Single(clients, static row => row.IsInternal).User);
    }

    [Theory]
    [InlineData("root", 0, true)]
    [InlineData("root", 1, false)]
    [InlineData("ann", 0, false)]
    public async Task Another_user_is_a_nodes_if_it_replicates_as_a_registered_broker(string user, int epochError, bool isNode)
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(
            ("inter.broker.listener.name", "CLIENTS"), ("sasl.mechanism.inter.broker.protocol", "PLAIN"),
            ("listener.name.clients.plain.sasl.jaas.config", SecuredBroker.Users.Replace(";", " username=bob password=secret;")));
        using TestClient admin = await broker.ConnectAsync(), follower = await LogInAsync(broker, new PlainClient(user, "secret"));
        using TestClient other = await LogInAsync(broker, new PlainClient(user, "secret"));
        BrokerImage registered = Assert.Single(broker.Server.Metadata.Image.Brokers.Values);
        FetchRequest fetch = new() { ReplicaState = new() { ReplicaId = registered.Id, ReplicaEpoch = registered.Epoch + epochError } };
        await follower.CallAsync(fetch, 15);

        DisconnectUserResponse response = await admin.CallAsync(new DisconnectUserRequest { User = user }, 0);

        Assert.Equal(isNode ? (0, 2) : (2, 0), (response.ClosedConnections, response.NodeConnections));
    }

    [Fact]
    public void A_certificate_is_a_nodes_if_it_has_this_nodes_principal()
    {
        using TestCertificates certificates = new();
        ListenerProperties properties = new("TLS", new ConfigResolver(new Dictionary<string, string>
        {
            ["ssl.keystore.location"] = certificates.IssueStore("CN=one"),
            ["ssl.keystore.password"] = TestCertificates.Password,
            ["ssl.client.auth"] = "required",
        }));
        TlsListener tls = new(properties, withSasl: false, static _ => { });
        NodeLogin nodes = new(properties, mechanism: null, tls, static () => null, static () => MetadataImage.Empty);

        Assert.Equal((true, false), (nodes.IsNode("CN=one"), nodes.IsNode("CN=two")));
    }

    [Fact]
    public async Task Deleting_one_of_its_own_passwords_does_not_spare_a_connection_later()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        foreach (ScramHash hash in Hashes) await broker.AddUserAsync(hash, "root", "secret");
        using TestClient admin = await broker.ConnectAsync();
        using TestClient own = await LogInAsync(broker, new ScramClient(ScramHash.Sha512, "root", "secret", "n"));
        await own.CallAsync(Deletion("root", ScramHash.Sha256), 0);
        await UntilAsync(() => broker.Server.Metadata.Image.ScramCredentials.Count == 1);

        await admin.CallAsync(Deletion("root", ScramHash.Sha512), 0);

        Assert.True(await own.IsClosedByBrokerAsync());
    }

    [Fact]
    public async Task Deleting_its_own_password_does_not_spare_a_connection_once_the_user_has_a_new_one()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        await broker.AddUserAsync(ScramHash.Sha512, "root", "secret");
        using TestClient admin = await broker.ConnectAsync();
        using TestClient own = await LogInAsync(broker, new ScramClient(ScramHash.Sha512, "root", "secret", "n"));
        await own.CallAsync(Deletion("root", ScramHash.Sha512), 0);
        await UntilAsync(() => broker.Server.Metadata.Image.ScramCredentials.Count == 0);
        await broker.AddUserAsync(ScramHash.Sha512, "root", "another");
        await own.CallAsync(new MetadataRequest(), 12);

        await admin.CallAsync(Deletion("root", ScramHash.Sha512), 0);

        Assert.True(await own.IsClosedByBrokerAsync());
    }

    [Theory]
    [InlineData("dora", "root")]
    [InlineData("root", "dora")]
    public async Task A_connection_stays_spared_through_later_changes_of_other_users(string first, string second)
    {
        using LineLog log = new();
        await using TestBroker broker = await TestBroker.StartAsync(SecuredBroker.Properties(), log);
        foreach (string user in (string[])["root", "dora", "eve"]) await broker.AddUserAsync(ScramHash.Sha512, user, "secret");
        using TestClient own = await LogInAsync(broker, new ScramClient(ScramHash.Sha512, "root", "secret", "n"));
        using TestClient twin = await LogInAsync(broker, new ScramClient(ScramHash.Sha512, "root", "secret", "n"));

        foreach (string user in (string[])[first, second, "eve"]) await own.CallAsync(Deletion(user, ScramHash.Sha512), 0);
        await UntilAsync(() => broker.Server.Metadata.Image.ScramCredentials.Count == 0);

        Assert.True(await twin.IsClosedByBrokerAsync());
        Assert.True(await IsServedAsync(own));
        Assert.Contains("Closed 1 connection(s)", await log.FindAsync("whose user or delegation token was deleted"));
    }

    [Theory]
    [InlineData("dora")]
    [InlineData("root")]
    public async Task A_refused_deletion_or_that_of_another_user_does_not_spare_a_connection(string user)
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        foreach (string each in (string[])["root", "dora"]) await broker.AddUserAsync(ScramHash.Sha512, each, "secret");
        using TestClient admin = await broker.ConnectAsync();
        using TestClient own = await LogInAsync(broker, new ScramClient(ScramHash.Sha512, user, "secret", "n"));
        await own.CallAsync(Deletion("dora", ScramHash.Sha512), 0);

        await admin.CallAsync(Deletion(user, ScramHash.Sha512), 0);

        Assert.True(await own.IsClosedByBrokerAsync());
    }

    [Fact]
    public async Task An_unfinished_authentication_ends_with_its_token_and_not_with_another_user()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(Tokens);
        using TestClient admin = await broker.ConnectAsync(), owner = await LogInAsync(broker, new PlainClient("ann", "secret"));
        using TestClient halfway = await broker.ConnectAsync("CLIENTS");
        await BeginAuthenticationAsync(halfway, await CreateTokenAsync(owner));

        DisconnectUserResponse ofOther = await admin.CallAsync(new DisconnectUserRequest { User = "bob" }, 0);
        await admin.CallAsync(new DisconnectUserRequest { User = "ann", DeleteTokens = true }, 0);

        Assert.Equal((0, 0), (ofOther.ClosedConnections, ofOther.NodeConnections));
        Assert.True(await halfway.IsClosedByBrokerAsync());
    }

    [Fact]
    public async Task A_token_that_a_user_has_requested_for_another_owner_is_deleted_with_its_own()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(Tokens);
        using TestClient admin = await broker.ConnectAsync(), root = await LogInAsync(broker, new PlainClient("root", "secret"));
        await root.CallAsync(new CreateDelegationTokenRequest { OwnerPrincipalType = "User", OwnerPrincipalName = "ann" }, 3);

        Assert.Equal(1, (await admin.CallAsync(new DisconnectUserRequest { User = "root", DeleteTokens = true }, 0)).DeletedTokens);
    }

    [Fact]
    public async Task A_disconnection_is_audited()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(("audit.log.file", "{directory}/audit.log"));
        using TestClient admin = await broker.ConnectAsync(), ann = await LogInAsync(broker, new PlainClient("ann", "secret"));

        await admin.CallAsync(new DisconnectUserRequest { User = "ann" }, 0);

        await UntilPassesAsync(async () => Assert.Matches(
            "\"disconnect-user\",\"resource\":\"user:ann\".*\"connections\":1",
            await File.ReadAllTextAsync(Path.Combine(broker.Directory, "audit.log"))));
    }

    [Fact]
    public async Task A_broker_that_lacks_the_new_password_does_not_report_success()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        using TestClient admin = await broker.ConnectAsync();
        var credential = ConfigRequests.Credential("dora", "new", ScramHash.Sha256, 4096);
        DisconnectUserRequest request = new() { User = "dora", AwaitedSalt = credential.Salt };
        await broker.AddUserAsync(ScramHash.Sha256, "dora", "old");

        Assert.Equal(ErrorCode.RequestTimedOut, (await admin.CallAsync(request, 0)).ErrorCode);
        await admin.CallAsync(new AlterUserScramCredentialsRequest { Upsertions = [credential] }, 0);
        Assert.Equal(ErrorCode.None, (await admin.CallAsync(request, 0)).ErrorCode);
    }

    internal static async Task<TestClient> LogInAsync(TestBroker broker, ISaslClient user)
    {
        TestClient client = await broker.ConnectAsync("CLIENTS");
        Assert.Equal(ErrorCode.None, (await client.AuthenticateAsync(user)).ErrorCode);
        return client;
    }

    internal static async Task<ScramClient> CreateTokenAsync(TestClient owner)
    {
        CreateDelegationTokenResponse token = await owner.CallAsync(new CreateDelegationTokenRequest { MaxLifetimeMs = -1 }, 2);
        return new(ScramHash.Sha256, token.TokenId, Convert.ToBase64String(token.Hmac.Span), "n", isToken: true);
    }

    internal static async Task<bool> IsServedAsync(TestClient client) =>
        await Record.ExceptionAsync(() => client.CallAsync(new DescribeIdentityRequest(), 0)) is null;

    private static async Task BeginAuthenticationAsync(TestClient client, ScramClient user)
    {
        await client.CallAsync(new SaslHandshakeRequest { Mechanism = user.Mechanism }, 1);
        await client.CallAsync(new SaslAuthenticateRequest { AuthBytes = user.First() }, 2);
    }

    private static AlterUserScramCredentialsRequest Deletion(string user, ScramHash hash) =>
        new() { Deletions = [new() { Name = user, Mechanism = hash.Number }] };
}
