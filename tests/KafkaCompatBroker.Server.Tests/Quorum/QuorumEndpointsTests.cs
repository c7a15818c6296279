using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Security;

namespace KafkaCompatBroker.Quorum.Tests;

public sealed class QuorumEndpointsTests
{
    [Fact]
    public void A_response_names_the_endpoint_of_the_listener_that_the_request_came_by()
    {
        QuorumEndpoints endpoints = new(new VoterSet([]), [], "SAFE", NodeSecurity.None, link: null);
        endpoints.Learn(1, [new("SAFE", "one", 9095), new("CONTROLLER", "one", 9093)]);

        Assert.Equal(9095, endpoints.Find(1, "SAFE")?.Port);
        Assert.Equal(9093, endpoints.Find(1, "CONTROLLER")?.Port);
        Assert.Null(endpoints.Find(1, "OTHER"));
    }
}
