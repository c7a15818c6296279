using KafkaCompatBroker.Mirroring.Batches;

namespace KafkaCompatBroker.Mirroring.Tests;

public sealed class FetchSizeTests
{
    private const int BytesMax = 8 * 1024 * 1024;

    [Theory]
    [InlineData(FetchSize.BytesMin, 70_000)]
    [InlineData(FetchSize.BytesMin, 250_000)]
    [InlineData(BytesMax, 250_000)]
    [InlineData(BytesMax, 900_000)]
    public void On_a_slow_line_a_response_soon_takes_four_to_eight_seconds(int firstBytes, long bytesPerSecond) =>
        Assert.InRange(Settle(firstBytes, bytesPerSecond, roundTripMs: 0) * 1000L / bytesPerSecond, 4_000, 8_000);

    [Theory]
    [InlineData(0)]
    [InlineData(3_000)]
    public void On_a_fast_line_it_reaches_the_limit_even_if_responses_are_late(int roundTripMs) =>
        Assert.Equal(BytesMax, Settle(FetchSize.BytesMin, bytesPerSecond: 100_000_000, roundTripMs));

    [Fact]
    public void An_idle_source_says_nothing_about_the_line() =>
        Assert.Equal(FetchSize.BytesMin, FetchSize.Next(FetchSize.BytesMin, receivedBytes: 100, elapsedMs: 1, BytesMax));

    [Fact]
    public void A_fetch_that_has_timed_out_is_halved() =>
        Assert.Equal(BytesMax / 2, FetchSize.Next(BytesMax, receivedBytes: 0, elapsedMs: 30_000, BytesMax));

    private static int Settle(int bytes, long bytesPerSecond, int roundTripMs)
    {
        for (int fetch = 0; fetch < 8; fetch++)
        {
            bytes = FetchSize.Next(bytes, bytes, roundTripMs + (bytes * 1000L / bytesPerSecond), BytesMax);
        }

        return bytes;
    }
}
