using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Tests;

public sealed class BytePaceTests
{
    [Theory]
    [InlineData(750, 750)]
    [InlineData(60_000, 500)]
    public void Idle_time_pays_for_a_later_transfer_up_to_the_credit(long idleMs, long waitMs)
    {
        BytePace pace = new(creditMs: 1_000);

        pace.Charge(1_500, bytesPerSecond: 1_000, idleMs);

        Assert.Equal(waitMs, pace.WaitMs(1_000, idleMs));
    }
}
