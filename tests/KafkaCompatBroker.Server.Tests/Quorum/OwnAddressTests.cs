using System.Net;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Security;

namespace KafkaCompatBroker.Quorum.Tests;

public class OwnAddressTests
{
    private static readonly VoterEndpoint[] Unnamed = [new("CONTROLLER", "", 9093)];

    [Fact]
    public void A_configured_address_is_preferred_to_a_guessed_one()
    {
        VoterEndpoint[] named = [new("CONTROLLER", "configured", 9093)];
        VoterEndpoint[] recorded = [new("CONTROLLER", "controller-1.example", 9093)];
        Assert.Equal(named, OwnAddress.Complete(named, recorded, []));
        Assert.Equal(recorded, OwnAddress.Complete(Unnamed, recorded, []));
    }

    [Theory]
    [InlineData("localhost", 9093)]
    [InlineData("127.0.0.1", 9093)]
    [InlineData("0.0.0.0", 9093)]
    [InlineData("controller-1.example", 9094)]
    public void An_address_that_no_other_machine_can_use_is_not_kept(string host, int port)
    {
        VoterEndpoint completed = Assert.Single(OwnAddress.Complete(Unnamed, [new VoterEndpoint("CONTROLLER", host, port)], []));
        Assert.NotEmpty(completed.Host);
        Assert.NotEqual("controller-1.example", completed.Host);
        Assert.NotEqual("0.0.0.0", completed.Host);
    }

    [Fact]
    public void Configured_voter_addresses_apply_until_the_log_records_the_voters()
    {
        VoterSet configured = new([new Voter(new ReplicaKey(1, DirectoryId.Zero), [new VoterEndpoint("CONTROLLER", "one", 1)], 0, 0)]);
        QuorumEndpoints endpoints = new(configured, [], "CONTROLLER", NodeSecurity.None, link: null);
        endpoints.Learn(1, "localhost", 1);
        Assert.Equal(new DnsEndPoint("one", 1), endpoints.Find(1));
        Voter recorded = new(new ReplicaKey(1, new DirectoryId(1, 1)), [new VoterEndpoint("CONTROLLER", "two", 2)], 0, 1);
        endpoints.Learn(new VoterSet([recorded]));
        Assert.Equal(new DnsEndPoint("two", 2), endpoints.Find(1));
    }
}
