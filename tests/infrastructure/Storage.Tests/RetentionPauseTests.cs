namespace KafkaCompatBroker.Storage.Tests;

public sealed class RetentionPauseTests
{
    [Theory]
    [InlineData(long.MaxValue, 5_000, 100, 4_100)]
    [InlineData(2_000, 2_000, 100, 1_100)]
    [InlineData(2_000, 2_100, 100, 1_100)]
    [InlineData(2_000, 2_101, 100, 100)]
    [InlineData(500, 550, 100, 100)]
    [InlineData(2_000, 2_000, -1, -1)]
    [InlineData(2_000, 2_000, long.MaxValue, long.MaxValue)]
    public void The_pause_is_added_until_all_restored_records_are_due(long untilMs, long wallClockMs, long retentionMs, long expected) =>
        Assert.Equal(expected, new RetentionPause(FromMs: 1_000, untilMs).Extend(retentionMs, wallClockMs));
}
