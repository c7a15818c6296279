using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>A user's place in the lists of groups, when the user comes and goes.</summary>
public sealed class UserGroupTests : IAsyncLifetime
{
    private readonly ScratchDirectory _files = new();
    private TestBroker _broker = null!;

    private IReadOnlyDictionary<string, string> Dynamic => _broker.Server.Metadata.Image.ConfigsOf(ConfigResource.AllBrokers);

    public async Task InitializeAsync()
    {
        _broker = await SecuredBroker.StartAsync(("acl.group.ops", "User:alice"), ("acl.group.it", "User:alice;User:carl"));
        _files.Write("root.client", """
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=PLAIN
            sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="root" password="secret";
            """);
    }

    public async Task DisposeAsync()
    {
        await _broker.DisposeAsync();
        _files.Dispose();
    }

    [Fact]
    public async Task A_removed_user_leaves_the_dynamic_lists_and_those_of_files_are_named()
    {
        await _broker.AddUserAsync(ScramHash.Sha512, "alice", "secret");
        using TestClient admin = await _broker.ConnectAsync();
        await admin.SetAsync(ConfigResourceType.Broker, "", "acl.group.hr", "User:alice;User:CN=a,O=b;User:alice2");
        await admin.SetAsync(ConfigResourceType.Broker, "", "acl.group.ops", "User:alice");
        await UntilAsync(() => Dynamic.ContainsKey("acl.group.ops"));

        string said = (await RunAsync("remove alice --yes")).Succeeded().Output;

        await UntilAsync(() => _broker.Server.Metadata.Image.ScramCredentials.IsEmpty);
        Assert.Equal(("User:CN=a,O=b;User:alice2", ""), (Dynamic["acl.group.hr"], Dynamic["acl.group.ops"]));
        Assert.Contains("This stays: its place in acl.group.it of the nodes' server.properties", said, StringComparison.Ordinal);
        Assert.Contains("--set acl.group.it=User:carl", said, StringComparison.Ordinal);
        Assert.DoesNotContain("place in acl.group.hr", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_user_gets_the_groups_of_its_name_only_if_that_is_confirmed()
    {
        CommandResult refusal = await RunAsync($"add carl --produce menu --dir {_files.Path}");
        Assert.Equal(1, refusal.ExitCode);
        Assert.Matches("acl.group.it.*--accept-groups", refusal.Errors);
        Assert.Empty(_broker.Server.Metadata.Image.Acls);

        (await RunAsync($"add carl --accept-groups --dir {_files.Path}")).Succeeded();
        (await RunAsync($"add carl --new-password --dir {_files.Path}")).Succeeded();
        (await RunAsync($"add dora --dir {_files.Path}")).Succeeded();

        // Its own file shows that it is the same user.
        (await RunAsync("remove carl --yes")).Succeeded();
        await UntilAsync(async () => !(await RunAsync("list")).Output.Contains("carl", StringComparison.Ordinal));
        (await RunAsync($"add carl --from {_files["carl.properties"]} --dir {_files.Path}")).Succeeded();
    }

    [Fact]
    public async Task A_new_password_replaces_that_of_the_other_mechanism_too()
    {
        await _broker.AddUserAsync(ScramHash.Sha256, "dora", "leaked");

        (await RunAsync($"add dora --new-password --dir {_files.Path}")).Succeeded();

        Assert.Null(await _broker.PrincipalOfAsync(new ScramClient(ScramHash.Sha256, "dora", "leaked", "n")));
    }

    private Task<CommandResult> RunAsync(string line) => ToolRun.ToEndAsync(
        $"user {line} --bootstrap-server {_broker.Server.Endpoints["CLIENTS"]} --command-config {_files["root.client"]}");
}
