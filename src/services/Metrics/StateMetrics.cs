using KafkaCompatBroker.Broker.Partitions.Bounds;

namespace KafkaCompatBroker.Metrics;

/// <summary>The memory of the state that clients create, and its bounds.</summary>
internal sealed class StateMetrics(StatePool bounds) : IMetricsSource
{
    public bool? IsOfBroker => true;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        Metric used = Metric.Gauge("kafka_state_memory_bytes", "Estimated memory of a kind of state that clients create.");
        Metric limit = Metric.Gauge("kafka_state_memory_limit_bytes", "Memory usage at which new client state of a kind is rejected.");
        Metric refused = Metric.Counter("kafka_state_refused_total", "Requests for new state that were refused for lack of memory.");
        foreach (StateBound bound in bounds.Kinds) writer.Add(used, bound.UsedBytes, ("kind", bound.Kind));
        foreach (StateBound bound in bounds.IsUnbounded ? [] : bounds.Kinds) writer.Add(limit, bound.LimitBytes, ("kind", bound.Kind));

        // Partitions are refused by the controller.
        foreach (StateBound kind in bounds.Kinds.Except([bounds.Partitions])) writer.Add(refused, kind.RefusedCount, ("kind", kind.Kind));
        writer.Add(
            BeanType.Replicas.Gauge("ProducerIdCount", "Producers that the replicas know, counted once for each partition."),
            bounds.Producers.Memory.Count);
        writer.Add(
            Metric.Counter("kafka_state_producers_forgotten_total", "Idle producers that a partition forgot early, for lack of memory."),
            bounds.Producers.Memory.ForgottenCount);
        return ValueTask.CompletedTask;
    }
}
