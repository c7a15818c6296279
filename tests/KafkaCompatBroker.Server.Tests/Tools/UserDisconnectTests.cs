using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Sasl;
using static KafkaCompatBroker.Broker.Tests.Security.RevocationTests;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>The user command and the console end a user's access on every broker.</summary>
public sealed class UserDisconnectTests : IAsyncLifetime
{
    private readonly ScratchDirectory _files = new();
    private TestCluster _cluster = null!;

    public async Task InitializeAsync()
    {
        Dictionary<string, string> properties = SecuredBroker.Properties(Browser.Endpoint, ("delegation.token.secret.key", "k"));
        properties.Remove("listeners");
        _cluster = await TestCluster.StartAsync(2, properties, "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0");
        await _cluster.AddUserAsync(ScramHash.Sha512, "root", "secret");
        await _cluster.AddUserAsync(ScramHash.Sha512, "dora", "secret");
        _files.Write("root.client", """
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=SCRAM-SHA-512
            sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="root" password="secret";
            """);
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _files.Dispose();
    }

    [Theory]
    [InlineData("dora", "add dora --new-password", true, true)]
    [InlineData("root", "add root --new-password", true, true)]
    [InlineData("dora", "add dora --new-password --keep-connections", false, false)]
    [InlineData("dora", "remove dora --yes", true, true)]
    [InlineData("dora", "disconnect dora", true, false)]
    [InlineData("root", "disconnect root --delete-tokens", true, true)]
    [InlineData("dora", "users/set", true, true)]
    [InlineData("root", "users/set", true, true)]
    [InlineData("dora", "users/delete", true, true)]
    public async Task Connections_and_tokens_end_on_every_broker(string user, string action, bool closes, bool deletesTokens)
    {
        TestBroker late = _cluster.Brokers[^1];
        using TestClient first = await LogInAsync(_cluster.Brokers[0], Password(user)), second = await LogInAsync(late, Password(user));
        ScramClient token = await CreateTokenAsync(second);
        await _cluster.UntilAgreedAsync();
        using TestClient holder = await LogInAsync(late, token);

        if (action.StartsWith("users/", StringComparison.Ordinal))
        {
            using Browser console = new(_cluster.Brokers[0]);
            Assert.Equal(200, await console.LogInAsync("root"));
            object arguments = action == "users/set" ? new { user, password = "new" } : new { user };
            Assert.StartsWith(
                """{"unavailableBrokers":[],"unsupportedBrokers":[],"tokensRemain":false""",
                (await console.CallAsync(action, arguments)).ToJsonString(), StringComparison.Ordinal);
        }
        else
        {
            CommandResult result = (await RunAsync(action)).Succeeded();
            Assert.DoesNotContain("Warning", result.Output, StringComparison.Ordinal);
            Assert.Equal("", result.Errors);
        }

        foreach (TestClient client in (TestClient[])[first, second, holder]) Assert.Equal(!closes, await IsServedAsync(client));
        Assert.Equal(deletesTokens, _cluster.Controller.Server.Metadata.Image.DelegationTokens.IsEmpty);
    }

    [Fact]
    public async Task A_broker_that_is_down_fails_a_new_password_but_not_a_removal()
    {
        using TestClient leaked = await LogInAsync(_cluster.Brokers[0], Password("dora"));
        await _cluster.Brokers[1].Server.StopAsync();

        CommandResult result = await RunAsync("add dora --new-password");

        Assert.Equal(1, result.ExitCode);
        Assert.Matches(@"may keep connections: 2\.\n.*kafka-broker user disconnect dora", result.Errors);
        Assert.True(File.Exists(_files["dora.properties"]));
        Assert.False(await IsServedAsync(leaked));
        Assert.Contains("have not confirmed the removal: 2.", (await RunAsync("remove dora --yes")).Succeeded().Output);
    }

    [Fact]
    public async Task A_removal_names_a_broker_that_is_down_before_it_asks()
    {
        Assert.DoesNotContain("do not respond", (await RunAsync("remove dora")).Output);
        await _cluster.Brokers[1].Server.StopAsync();

        CommandResult result = await RunAsync("remove dora");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("These brokers do not respond: 2.", result.Output);
        using TestClient kept = await LogInAsync(_cluster.Brokers[0], Password("dora"));
        Assert.True(await IsServedAsync(kept));
    }

    [Fact]
    public async Task The_console_removes_a_user_while_a_broker_is_down_only_with_a_confirmation()
    {
        await _cluster.Brokers[1].Server.StopAsync();
        using Browser console = new(_cluster.Brokers[0]);
        Assert.Equal(200, await console.LogInAsync("root"));

        (int status, string body) = await console.PostAsync("users/delete", """{"user":"dora"}""");

        Assert.Equal(400, status);
        Assert.Contains("These brokers do not respond: 2.", body);
        Assert.Contains("dora", (await console.CallAsync("users", new { })).ToJsonString());
        await console.CallAsync("users/delete", new { user = "dora", confirm = true });
        Assert.DoesNotContain("dora", (await console.CallAsync("users", new { })).ToJsonString());
    }

    [Fact]
    public async Task Restarts_of_other_nodes_do_not_repeat_an_earlier_removal()
    {
        (await RunAsync("remove dora --yes")).Succeeded();
        await _cluster.AddUserAsync(ScramHash.Sha512, "dora", "secret");
        using TestClient successor = await LogInAsync(_cluster.Brokers[0], Password("dora"));

        await _cluster.Controller.RestartAsync();
        await _cluster.Brokers[1].RestartAsync();
        await _cluster.UntilAgreedAsync();

        Assert.True(await IsServedAsync(successor));
    }

    [Fact]
    public async Task Brokers_that_lack_the_request_are_told_apart_and_the_tokens_go_last()
    {
        DisconnectUserResponse?[] responses = [UserDisconnection.Unsupported, null, new() { ClosedConnections = 2, DeletedTokens = 1 }];
        List<(int, bool)> sent = [];

        UserDisconnection outcome = await UserDisconnection.RunAsync([0, 1, 2], new(), deletesTokens: true, (broker, request) =>
        {
            sent.Add((broker, request.DeleteTokens));
            return Task.FromResult(responses[broker]);
        });

        Assert.Equal([(0, false), (1, false), (2, false), (2, true)], sent);
        Assert.Equal((0, 1), (Assert.Single(outcome.UnsupportedBrokers), Assert.Single(outcome.UnavailableBrokers)));
        Assert.Equal((2, 1), (outcome.ClosedConnections, outcome.DeletedTokens));
    }

    private static ScramClient Password(string user) => new(ScramHash.Sha512, user, "secret", "n");

    private Task<CommandResult> RunAsync(string line) => ToolRun.ToEndAsync(
        $"user {line}{(line.StartsWith("add", StringComparison.Ordinal) ? $" --dir {_files.Path}" : "")} "
        + $"--bootstrap-server {_cluster.Brokers[0].Server.Endpoints["CLIENTS"]} --command-config {_files["root.client"]}");
}
