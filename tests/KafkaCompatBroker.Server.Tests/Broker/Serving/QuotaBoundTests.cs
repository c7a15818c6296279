using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Serving;

public sealed class QuotaBoundTests
{
    [Fact]
    public void The_longest_idle_client_ids_are_forgotten_and_a_busy_one_keeps_its_usage()
    {
        FakeTimeProvider time = new();
        ImageSource images = new();
        using TimerQueue timers = new(time);
        ConfigValues defaults = new ConfigResolver(new Dictionary<string, string>()).BrokerValues(DynamicBrokerConfigs.None);
        ClientQuotas quotas = new(defaults, timers, time) { BytesMax = 50_000 };
        ClientQuotaRecord.EntityData everyClient = new() { EntityType = "client-id", EntityName = null };
        images.Publish(new ClientQuotaRecord { Entity = [everyClient], Key = "producer_byte_rate", Value = 1 });
        quotas.SubscribeTo(images.Publisher);
        QuotaUsage busy = Use("busy"), idle = Use("idle");

        for (int client = 0; client < 500; client++)
        {
            Use($"client-{client}");
            Assert.Same(busy, Use("busy"));
        }

        Assert.InRange(quotas.Usages.Count(), 50, 100);
        Assert.NotSame(idle, Use("idle"));

        QuotaUsage Use(string clientId)
        {
            time.Advance(TimeSpan.FromMilliseconds(1));
            ClientSession session = new(default);
            quotas.OfForwarded(session, clientId);
            QuotaUsage usage = Assert.IsType<QuotaUsage>(session.Limits![QuotaKind.Produce]?.Usage);
            usage.Charge(1, 1, timers.NowMs);
            return usage;
        }
    }
}
