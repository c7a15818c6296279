using System.Globalization;
using KafkaCompatBroker.Broker.Partitions;

namespace KafkaCompatBroker.Metrics;

/// <summary>The tombstones and transaction markers that the cleaner holds for other replicas.</summary>
internal sealed class TombstoneMetrics(PartitionHost host) : IMetricsSource
{
    public bool? IsOfBroker => true;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        var all = TombstoneHolds.FindHeld(host).ToList();
        writer.Add(
            Metric.Gauge("kafka_log_cleaner_held_batches", "Batches with expired tombstones or markers that another replica may lack."),
            all.Sum(static held => (long)held.Batches));
        Metric named = Metric.Gauge("kafka_log_cleaner_held_for_broker_batches", "Held batches of a topic that wait for one broker.");
        var groups = from held in all
                     where writer.Config.Topics.Admits(held.Name.Topic)
                     from broker in held.Absent
                     group (long)held.Batches by (held.Name.Topic, Broker: broker.ToString(CultureInfo.InvariantCulture));
        foreach (var batches in groups)
        {
            writer.Add(named, batches.Sum(), ("topic", batches.Key.Topic), ("absent_broker", batches.Key.Broker));
        }

        return ValueTask.CompletedTask;
    }
}
