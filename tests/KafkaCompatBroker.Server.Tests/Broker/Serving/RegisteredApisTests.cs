using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Serving;

public sealed class RegisteredApisTests
{
    // Telemetry is offered only while there is a subscription. Apache Kafka's controllers do not serve the credentials of SCRAM either.
    [Theory]
    [InlineData("PLAINTEXT", ApiListeners.Broker, ApiKey.GetTelemetrySubscriptions, ApiKey.PushTelemetry)]
    [InlineData("CONTROLLER", ApiListeners.Controller, ApiKey.DescribeUserScramCredentials)]
    public async Task A_listener_offers_every_api_that_the_specifications_give_to_its_kind(
        string listener, ApiListeners kind, params ApiKey[] absent)
    {
        await using TestBroker broker = await TestBroker.StartAsync();
        using TestClient client = await TestClient.ConnectAsync(broker.Server.Endpoints[listener].Port);

        ApiVersionsResponse response = await client.CallAsync(new ApiVersionsRequest(), 0);

        Assert.Equal(
            ApiTable.All.Where(api => (api.Listeners & kind) != 0 && api.HighestVersion >= 0).Select(api => api.Key).Except(absent).Order(),
            response.ApiKeys.Select(api => (ApiKey)api.ApiKey).Order());
    }
}
