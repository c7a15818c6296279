using System.Text.Json;

namespace KafkaCompatBroker.Metrics.Tests;

public sealed class JolokiaFuzzTests
{
    private static readonly BeanPattern Name = new("kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec,topic=\"a\\\"b\"");

    [Fact]
    public void A_damaged_path_is_refused_or_matched_and_echoed() => Fuzz.Text(
        ["read/kafka.server:type=Broker*,name=?ytesInPerSec,topic=\"a!/b\\\"\",*/Count,MeanRate", "search/*:*"],
        static path => Fuzz.RunsWithout<FormatException>(() => Use(JolokiaRequest.OfPath(path))));

    private static void Use(JolokiaRequest request)
    {
        Assert.True(request.Pattern?.Matches(Name) != true || request.Pattern.MayMatch(Name));
        using Utf8JsonWriter json = new(Stream.Null);
        json.WriteStartObject();
        request.Write(json);
    }
}
