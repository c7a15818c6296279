using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Broker.Tests.Security;

/// <summary>A secured node returns on its data with the default properties, as after an upgrade that has replaced its file.</summary>
public sealed class UnusedSecurityTests
{
    private const string Complaint = "but this node has no";

    [Fact]
    public async Task A_node_that_ignores_the_acls_and_users_of_its_cluster_logs_errors()
    {
        LineLog secured = new();
        await using TestBroker before = await TestBroker.StartAsync(SecuredBroker.Properties(), secured);
        await before.AllowAsync("User:alice", AclOperation.Read, AclResourceType.Topic, "orders");
        await before.AddUserAsync(ScramHash.Sha256, "alice", "secret");
        await before.RestartAsync();
        await before.Server.StopAsync();

        LineLog open = new();
        await using TestBroker after = await TestBroker.StartAsync(
            new Dictionary<string, string> { ["log.dirs"] = Path.Combine(before.Directory, "data") }, open);

        Assert.DoesNotContain(secured.Lines, static line => line.Contains(Complaint, StringComparison.Ordinal));
        Assert.StartsWith("Error", await open.FindAsync($"ACLs, {Complaint} authorizer.class.name"), StringComparison.Ordinal);
        Assert.StartsWith("Error", await open.FindAsync($"SCRAM users, {Complaint} SASL listener"), StringComparison.Ordinal);
    }
}
