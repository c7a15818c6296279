namespace KafkaCompatBroker.Replication.Tests;

public sealed class ByteRateTests
{
    private readonly ByteRate _rate = new(windows: 3, windowMs: 1000);

    [Fact]
    public void Rate_is_zero_when_nothing_was_counted() => Assert.Equal(0, _rate.PerSecond(5));

    [Fact]
    public void First_window_counts_as_a_whole_window()
    {
        _rate.Add(500, 10_000);

        Assert.Equal(500, _rate.PerSecond(10_000));
        Assert.Equal(500, _rate.PerSecond(11_000));
        Assert.Equal(250, _rate.PerSecond(12_000));
    }

    [Fact]
    public void Windows_are_averaged()
    {
        _rate.Add(500, 10_000);
        _rate.Add(500, 10_999);
        _rate.Add(2000, 11_500);

        Assert.Equal(1500, _rate.PerSecond(12_000));
    }

    [Fact]
    public void Old_windows_expire()
    {
        _rate.Add(500, 10_000);
        _rate.Add(300, 11_000);

        Assert.Equal(800 / 2.999, _rate.PerSecond(12_999), precision: 6);
        Assert.Equal(150, _rate.PerSecond(13_000));
        Assert.Equal(0, _rate.PerSecond(14_000));
    }

    [Fact]
    public void Counting_restarts_after_a_long_idle_time()
    {
        _rate.Add(500, 10_000);
        _rate.Add(700, 60_000);

        Assert.Equal(700, _rate.PerSecond(60_500));
    }
}
