using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class VerifiedBytesTests
{
    [Fact]
    public void Readers_at_different_places_keep_their_ranges_until_one_misses_the_cache()
    {
        VerifiedBytes verified = new();
        verified.OnlyFrom(1000);

        verified.Add(0, 100);
        verified.Add(200, 300);
        Assert.Equal((true, true, false), (verified.Covers(0, 100), verified.Covers(200, 300), verified.Covers(50, 250)));

        verified.Add(100, 200);
        Assert.Equal((true, false), (verified.Covers(0, 300), verified.Covers(0, 301)));

        verified.NoteMiss(500, 1000);
        Assert.False(verified.Covers(0, 1));
    }
}
