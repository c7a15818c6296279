using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace KafkaCompatBroker.Tests;

public sealed class RemovedOptionsTests : IDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("options-");

    public void Dispose() => _data.Delete(recursive: true);

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Users_and_acls_go_with_their_options_but_those_of_clients_stay()
    {
        await RunAsync(["ann", "bob", "dan"], ["ann", "bob"], static async admin =>
        {
            foreach (string user in (string[])["carol", "dan"])
            {
                await admin.AlterUserScramCredentialsAsync([new UserScramCredentialUpsertion
                {
                    User = user,
                    Password = [.. "own"u8],
                    ScramCredentialInfo = new() { Mechanism = ScramMechanism.ScramSha512, Iterations = 4096 },
                }]);
            }

            await admin.CreateAclsAsync([new AclBinding
            {
                Pattern = new() { Type = ResourceType.Topic, Name = "t", ResourcePatternType = ResourcePatternType.Literal },
                Entry = new()
                {
                    Principal = "User:carol", Host = "*", Operation = AclOperation.Read, PermissionType = AclPermissionType.Allow,
                },
            }]);
        });
        await RunAsync(["ann", "bob"], ["ann", "bob", "carol"], Expect("ann:2 bob:2 carol:1 dan:1", "ann bob carol"));

        // Without ACLs in the options there is no authorizer that could delete any, so a later start must.
        await RunAsync(["ann"], [], static _ => Task.CompletedTask);
        await RunAsync(["ann"], ["ann"], Expect("ann:2 carol:1 dan:1", "ann carol"));
    }

    private static Func<IAdminClient, Task> Expect(string credentials, string readers) => async admin =>
    {
        var users = (await admin.DescribeUserScramCredentialsAsync([])).UserScramCredentialsDescriptions;
        DescribeAclsResult acls = await admin.DescribeAclsAsync(new AclBindingFilter
        {
            PatternFilter = new() { Type = ResourceType.Any, ResourcePatternType = ResourcePatternType.Any },
            EntryFilter = new() { Operation = AclOperation.Any, PermissionType = AclPermissionType.Any },
        });
        Assert.Equal(credentials, string.Join(' ', users.Select(static user => $"{user.User}:{user.ScramCredentialInfos.Count}").Order()));
        Assert.Equal(readers, string.Join(' ', acls.AclBindings.Select(static acl => acl.Entry.Principal["User:".Length..]).Order()));
    };

    private async Task RunAsync(string[] users, string[] readers, Func<IAdminClient, Task> use)
    {
        KafkaBrokerOptions options = new() { DataDirectory = _data.FullName, Properties = { ["super.users"] = "User:ann" } };
        foreach (string user in users) options.Users[user] = "secret";
        foreach (string user in readers)
        {
            options.Acls.Add(new() { Principal = $"User:{user}", Operation = KafkaAclOperation.Read, Topic = "t" });
        }

        await using KafkaBroker broker = await KafkaBroker.StartAsync(options);
        using IAdminClient admin = new AdminClientBuilder(broker.GetClientProperties("ann")).SetLogHandler(static (_, _) => { }).Build();
        await use(admin);
    }
}
