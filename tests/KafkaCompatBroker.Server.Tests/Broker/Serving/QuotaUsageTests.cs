using KafkaCompatBroker.Broker.Serving.Quotas;

namespace KafkaCompatBroker.Broker.Tests.Serving;

public sealed class QuotaUsageTests
{
    private const double BytesPerSecond = 20_000;

    [Fact]
    public void A_response_of_many_batches_beyond_the_quota_is_withheld_and_delays_no_other_consumer()
    {
        QuotaUsage usage = new(new(Count: 11, SizeMs: 1000));

        Assert.False(usage.TryCharge(200_100, isSingleBatch: false, BytesPerSecond, nowMs: 0, out _));
        Assert.True(usage.TryCharge(100, isSingleBatch: false, BytesPerSecond, nowMs: 1, out _));
    }

    [Theory]
    [InlineData(10_000, 10_000)]
    [InlineData(210_000, 210_000)]
    [InlineData(219_999, 219_999)]
    [InlineData(220_000, 220_000)]
    [InlineData(500_000, 500_000)]
    [InlineData(500_000, 190_000)]
    public void Batches_of_any_size_arrive_at_the_quota_on_average_even_if_the_client_reconnects(int oneSize, int otherSize)
    {
        const int Seconds = 3600;
        foreach (int waitMsMax in (int[])[int.MaxValue, 100])
        {
            QuotaUsage usage = new(new(Count: 11, SizeMs: 1000));
            List<int> sent = [];
            for (long nowMs = 0; nowMs < Seconds * 1000;)
            {
                int size = sent.Count % 2 == 0 ? oneSize : otherSize;
                if (usage.TryCharge(size, isSingleBatch: true, BytesPerSecond, nowMs, out int throttleMs)) sent.Add(size);
                nowMs += 3 + Math.Min(throttleMs, waitMsMax);
            }

            Assert.InRange(sent.Sum() / BytesPerSecond / Seconds, 0.8, 1.05);
        }
    }
}
