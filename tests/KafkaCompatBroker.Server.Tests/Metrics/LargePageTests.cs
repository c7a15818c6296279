using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Memory;

namespace KafkaCompatBroker.Metrics.Tests;

public sealed class LargePageTests
{
    // This process alone fills such a heap.
    private static readonly MemoryPlan Full = new(heapBytes: 1024 * 1024, processors: 1);

    [Fact]
    public void A_full_heap_refuses_a_large_page_unless_it_is_compressed()
    {
        Assert.Contains("gzip", Assert.Throws<InsufficientMemoryException>(() => Write(takesGzip: false, samples: 50_000)).Message);
        Assert.False(Write(takesGzip: false, samples: 1_000));
        Assert.True(Write(takesGzip: true, samples: 50_000));
    }

    private static bool Write(bool takesGzip, int samples)
    {
        using MetricsText text = new(new ObservationConfig("", null, 1), MetricNaming.Usual, takesGzip, Full);
        for (int at = 0; at < samples; at++) text.Add(LagSeries.Lag, at, ("consumergroup", $"group-{at}"));
        return text.IsCompressed;
    }
}
