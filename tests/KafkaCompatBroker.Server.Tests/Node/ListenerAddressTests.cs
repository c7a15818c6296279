using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Listeners;

namespace KafkaCompatBroker.Node.Tests;

public sealed class ListenerAddressTests
{
    [IPv6Theory]
    [Trait("Group", "Slow")]
    [InlineData("localhost", "127.0.0.1", ErrorCode.UnknownTopicOrPartition)]
    [InlineData("localhost", "0:0:0:0:0:0:0:1", ErrorCode.UnknownTopicOrPartition)]
    [InlineData("[::1]", "127.0.0.1", ErrorCode.TopicAuthorizationFailed)]
    public async Task Only_on_localhost_an_IPv6_client_has_the_ACLs_of_both_loopback_addresses(string host, string allowed, ErrorCode error)
    {
        await using TestBroker broker = await TestBroker.StartAsync(new Dictionary<string, string>
        {
            ["listeners"] = $"PLAINTEXT://{host}:0,CONTROLLER://127.0.0.1:0",
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["allow.everyone.if.no.acl.found"] = "true",
        });
        TimeSpan timeout = TimeSpan.FromMinutes(1);
        using NodeConnection client = new(new("::1", broker.Port), "test", NodeSecurity.None);
        Acl acl = new(AclResourceType.Topic, "t", AclPatternType.Literal, "User:*", allowed, AclOperation.Describe, AclPermission.Allow);
        await client.CallAsync(AclRequests.Create([acl]), timeout);
        await UntilAsync(() => !broker.Server.Metadata.Image.Acls.IsEmpty);

        Assert.Equal(error, (await client.CallAsync(TopicRequests.Metadata(["t"]), timeout)).Topics[0].ErrorCode);
    }

    [Theory]
    [InlineData("192.0.2.1", "node.example.test", "node.example.test")]
    [InlineData("127.0.1.1", "node.example.test", "node.example.test")]
    [InlineData("192.0.2.1", null, "192.0.2.1")]
    [InlineData("127.0.0.1", "localhost.localdomain", "node")]
    [InlineData(null, null, "localhost")]
    public void A_machine_is_advertised_under_the_name_of_its_address(string? address, string? nameOfAddress, string advertised)
    {
        Assert.Equal(advertised, MachineNames.Find("node", LookUp)[0]);

        IPHostEntry LookUp(string host) => address is not null && (host == "node" ? host : nameOfAddress) is { } name
            ? new() { HostName = name, AddressList = [IPAddress.Parse(address)] } : throw new SocketException();
    }

    [Fact]
    public void A_name_with_only_an_IPv6_address_is_not_advertised_as_the_IPv4_address_of_a_bridge()
    {
        IPHostEntry own = new() { HostName = "node.test", AddressList = [IPAddress.Parse("2001:db8::1"), IPAddress.Parse("192.0.2.1")] };
        Assert.Equal("node.test", MachineNames.Find("node", host => host == "192.0.2.1" ? throw new SocketException() : own)[0]);
    }

    [Fact]
    public void A_listener_keeps_the_short_name_if_its_certificate_has_no_other()
    {
        using TestCertificates certificates = new();
        ListenerProperties properties = new("SSL", new(new Dictionary<string, string>
        {
            ["ssl.keystore.location"] = certificates.IssueStore("CN=node"),
            ["ssl.keystore.password"] = TestCertificates.Password,
        }));
        ListenerConfig listener = new("SSL", "SSL", "", 9093, null, null, IsController: false);

        Assert.Equal("localhost", CertifiedName.Apply(listener, properties, ["localhost.example.test", "localhost"]).AdvertisedHost);
        Assert.Equal("given", CertifiedName.Apply(listener with { AdvertisedHost = "given" }, properties, ["localhost"]).AdvertisedHost);
    }

    [Theory]
    [InlineData("0.0.0.0:9092", "2001:db8::1", "[2001:db8::1]:9092")]
    [InlineData("[::]:9092", "fd00::1", "")]
    [InlineData("[::]:9092", "fe80::1", "")]
    [InlineData("127.0.0.1:9092", "2001:db8::1", "")]
    public void Only_a_global_IPv6_address_counts_as_exposed(string bound, string own, string reachable) =>
        Assert.Equal(reachable, IPv6Exposure.FindReachable([IPEndPoint.Parse(bound)], [IPAddress.Parse(own)]));
}
