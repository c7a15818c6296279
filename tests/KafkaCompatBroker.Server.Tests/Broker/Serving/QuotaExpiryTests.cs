using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Serving;

public sealed class QuotaExpiryTests
{
    [Fact]
    public void The_usage_of_a_client_that_was_never_charged_is_forgotten()
    {
        FakeTimeProvider time = new();
        ImageSource images = new();
        using TimerQueue timers = new(time);
        ConfigValues defaults = new ConfigResolver(new Dictionary<string, string>()).BrokerValues(DynamicBrokerConfigs.None);
        ClientQuotas quotas = new(defaults, timers, time);
        ClientQuotaRecord.EntityData everyClient = new() { EntityType = "client-id", EntityName = null };
        images.Publish(new ClientQuotaRecord { Entity = [everyClient], Key = "producer_byte_rate", Value = 1 });
        quotas.SubscribeTo(images.Publisher);
        object first = UsageOf("first");
        Assert.Same(first, UsageOf("first"));

        for (int second = 0; second < 2_000; second++)
        {
            UsageOf($"client-{second}");
            time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.NotSame(first, UsageOf("first"));

        object UsageOf(string clientId)
        {
            ClientSession session = new(default);
            quotas.OfForwarded(session, clientId);
            return session.Limits![QuotaKind.Produce] is { } limit ? limit.Usage : throw new InvalidOperationException("No quota applies.");
        }
    }
}
