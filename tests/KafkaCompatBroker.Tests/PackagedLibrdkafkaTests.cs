using Confluent.Kafka;

namespace KafkaCompatBroker.Tests;

public sealed class PackagedLibrdkafkaTests
{
    [Fact]
    public void The_client_uses_the_librdkafka_of_its_package() =>
        Assert.StartsWith(typeof(Library).Assembly.GetName().Version!.ToString(2) + ".", Library.VersionString, StringComparison.Ordinal);
}
