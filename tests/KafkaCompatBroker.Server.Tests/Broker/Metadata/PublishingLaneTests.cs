using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Broker.Tests.Metadata;

public sealed class PublishingLaneTests
{
    [Fact]
    public async Task A_slow_listener_holds_back_the_image_but_not_the_quorum()
    {
        using ManualResetEventSlim disk = new();
        using PublishingLane lane = new(static _ => { });
        MetadataPublisher publisher = new(lane);
        List<long> seen = [];
        publisher.Subscribe((_, after, _) => seen.Add(disk.Wait(TimeSpan.FromSeconds(30)) ? after.Offset : -1));

        publisher.Publish(new MetadataImage { Offset = 1 }, new());
        publisher.Publish(new MetadataImage { Offset = 2 }, new());

        Assert.Equal(-1, publisher.Image.Offset);
        disk.Set();
        await publisher.AppliedAsync();
        Assert.Equal([1, 2], seen);
    }
}
