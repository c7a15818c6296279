using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Metadata.Quotas;

namespace KafkaCompatBroker.Metrics;

/// <summary>How much of their quota clients use, and how long they are throttled.</summary>
internal sealed class QuotaMetrics(ClientQuotas quotas) : IMetricsSource
{
    private static readonly QuotaKind[] Kinds = [QuotaKind.Produce, QuotaKind.Fetch, QuotaKind.Request];

    public bool? IsOfBroker => true;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        List<WatchedQuota> all = [];
        foreach (((QuotaKind kind, QuotaShare share), QuotaUsage usage) in quotas.Usages)
        {
            (double perSecond, double throttleMs) = usage.Measure(quotas.NowMs);
            all.Add(new(kind, share.User ?? "", share.ClientId ?? "", perSecond, throttleMs));
        }

        // Labels cannot distinguish an empty name from none.
        all = [.. all.DistinctBy(static usage => (usage.Kind, usage.User, usage.ClientId))];
        foreach (QuotaKind kind in Kinds)
        {
            Metric used = kind == QuotaKind.Request
                ? Of(kind, "request-time", "Time on the threads that serve requests; 100 is one thread.")
                : Of(kind, "byte-rate", "Bytes per second.");
            writer.Add([new(used, static usage => usage.PerSecond)], all.FindAll(usage => usage.Kind == kind));
        }

        foreach (QuotaKind kind in Kinds)
        {
            Metric throttled = Of(kind, "throttle-time", "Mean milliseconds of recent throttles.");
            writer.Add([new(throttled, static usage => usage.ThrottleMs) { IsSummable = false }], all.FindAll(usage => usage.Kind == kind));
        }

        return ValueTask.CompletedTask;
    }

    private static Metric Of(QuotaKind kind, string attribute, string help) =>
        new BeanType("kafka.server", kind.ToString()) { Spelling = "quota" }.Attribute(attribute, help);

    private sealed record WatchedQuota(QuotaKind Kind, string User, string ClientId, double PerSecond, double ThrottleMs)
        : IMetricSubject<WatchedQuota>
    {
        public void Label(MetricsWriter writer, bool isFolded)
        {
            // The usual rules make a label of what is the type of the MBean and a part of Confluent's names.
            if (writer.Naming == MetricNaming.Usual) writer.Label("resource", Kind.ToString());
            writer.Label("user", isFolded ? MetricsWriter.All : User);
            string client = writer.Naming switch { MetricNaming.Usual => "clientId", MetricNaming.Beans => "client-id", _ => "client_id" };
            writer.Label(client, isFolded ? MetricsWriter.All : ClientId);
        }

        public bool FoldsWith(WatchedQuota other) => true;
    }
}
