using KafkaCompatBroker.S3.Msk;

namespace KafkaCompatBroker.S3.Tests;

public sealed class MskRegionTests
{
    [Theory]
    [InlineData("b-1.orders.abc123.c2.kafka.eu-west-1.amazonaws.com", "eu-west-1")]
    [InlineData("b-2.us-east-1.abc123.c2.kafka.cn-northwest-1.amazonaws.com.cn", "cn-northwest-1")]
    [InlineData("boot-abc123.c1.kafka-serverless.us-gov-west-1.amazonaws.com", "us-gov-west-1")]
    public void The_region_comes_from_the_name_of_the_broker(string host, string region) => Assert.Equal(region, MskLogin.RegionOf(host));
}
