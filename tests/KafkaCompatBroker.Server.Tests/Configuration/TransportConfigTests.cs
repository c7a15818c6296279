namespace KafkaCompatBroker.Configuration.Tests;

public sealed class TransportConfigTests
{
    private readonly Dictionary<string, string> _properties = new()
    {
        ["process.roles"] = "broker,controller",
        ["node.id"] = "1",
        ["listeners"] = "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
        ["controller.listener.names"] = "CONTROLLER",
        ["controller.quorum.voters"] = "1@localhost:9093",
    };

    [Fact]
    public void The_portable_transport_is_used_only_on_request_and_a_wrong_value_is_refused()
    {
        Assert.False(BrokerConfig.From(_properties).NetworkOptions().UsesPortableTransport);
        _properties["socket.portable.transport.enable"] = "true";
        Assert.True(BrokerConfig.From(_properties).NetworkOptions().UsesPortableTransport);
        _properties["socket.portable.transport.enable"] = "yes";
        Assert.Contains("expected true or false", Assert.Throws<BrokerConfigException>(() => BrokerConfig.From(_properties)).Message);
    }

    [Fact]
    public void All_receive_buffers_may_grow_only_if_that_is_configured()
    {
        Assert.InRange(BrokerConfig.From(_properties).NetworkOptions().GrowingReceiveBuffersMax, 0, int.MaxValue - 1);
        _properties["socket.receive.buffer.bytes"] = "-1";
        Assert.Equal(int.MaxValue, BrokerConfig.From(_properties).NetworkOptions().GrowingReceiveBuffersMax);
    }
}
