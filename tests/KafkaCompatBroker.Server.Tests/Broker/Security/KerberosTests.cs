using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Broker.Tests.Security;

[Trait("Group", "Slow")]
public sealed class KerberosTests : IDisposable
{
    private const string ServerModule = "listener.name.clients.gssapi.sasl.jaas.config";

    private readonly TestRealm _realm = new();

    public void Dispose() => _realm.Dispose();

    [KerberosFact]
    public async Task A_ticket_authenticates_as_the_name_that_the_rules_map_it_to()
    {
        await using TestBroker broker = await StartAsync(_realm.Add("kafka/127.0.0.1"));
        Assert.Equal("ann", await broker.PrincipalOfAsync(await UserAsync(_realm.Add("ann"))));
        Assert.Equal("ann", await broker.PrincipalOfAsync(await UserAsync(_realm.Kinit("ann"))));
        Assert.Equal("BILLING", await broker.PrincipalOfAsync(await UserAsync(_realm.Add("app/billing"))));
    }

    [KerberosFact]
    public async Task Replayed_tickets_tickets_for_other_services_and_unmapped_principals_are_refused()
    {
        await using TestBroker broker = await StartAsync(_realm.Add("kafka/127.0.0.1"));
        string ann = _realm.Add("ann");
        ISaslClient once = await UserAsync(ann);
        Assert.Equal("ann", await broker.PrincipalOfAsync(once));
        Assert.Null(await broker.PrincipalOfAsync(once));
        _realm.Add("mail/127.0.0.1");
        Assert.Null(await broker.PrincipalOfAsync(await UserAsync(ann, service: "mail")));
        Assert.Null(await broker.PrincipalOfAsync(await UserAsync(_realm.Add("guest/elsewhere"))));
        await Assert.ThrowsAsync<IOException>(() => UserAsync(ann, service: "unknown"));

        foreach (byte[] bytes in (byte[][])[[], [0x60, 0x84, 0xFF, 0xFF, 0xFF, 0xFF], once.First()[..^9], new byte[100_000]])
        {
            using TestClient client = await broker.ConnectAsync("CLIENTS");
            await client.CallAsync(new SaslHandshakeRequest { Mechanism = "GSSAPI" }, 1);
            var response = await client.CallAsync(new SaslAuthenticateRequest { AuthBytes = bytes }, 2);
            Assert.Equal(ErrorCode.SaslAuthenticationFailed, response.ErrorCode);
        }
    }

    [KerberosFact]
    public async Task A_key_under_another_version_number_serves_its_own_principal_only()
    {
        await using TestBroker broker = await StartAsync(_realm.Add("kafka/127.0.0.1"));
        string ann = _realm.Add("ann");
        _realm.Add("mail/127.0.0.1");
        _realm.Renumber("kafka/127.0.0.1");
        _realm.Renumber("mail/127.0.0.1");
        ISaslClient once = await UserAsync(ann);
        Assert.Equal("ann", await broker.PrincipalOfAsync(once));
        Assert.Null(await broker.PrincipalOfAsync(once));
        Assert.Null(await broker.PrincipalOfAsync(await UserAsync(ann, service: "mail")));
    }

    [KerberosFact]
    public async Task A_keytab_without_the_principal_fails_startup()
    {
        string module = _realm.Add("ann").Replace("\"ann@", "\"kafka@", StringComparison.Ordinal);
        BrokerConfigException refusal = await Assert.ThrowsAsync<BrokerConfigException>(() => StartAsync(module));
        Assert.Contains("kafka@EXAMPLE.TEST", refusal.Message, StringComparison.Ordinal);
    }

    [KerberosFact]
    public Task Nodes_authenticate_with_each_other() => SecuredNodes.ReplicateAsync("GSSAPI", _realm.Add("node/127.0.0.1"));

    private static Task<TestBroker> StartAsync(string module) => SecuredBroker.StartAsync(
        ("sasl.enabled.mechanisms", "GSSAPI"), (ServerModule, module),
        ("sasl.kerberos.principal.to.local.rules", "RULE:[2:$1-$2](app-.*)s/app-//U,RULE:[1:$1@$0](.*@EXAMPLE.TEST)s/@.*//"));

    private static Task<ISaslClient> UserAsync(string module, string service = "kafka") =>
        SecuredBroker.User("GSSAPI", ("sasl.jaas.config", module), ("sasl.kerberos.service.name", service))();
}
