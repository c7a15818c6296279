using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Balancing.Tests;

public sealed class DirectoryReliefTests
{
    /// <summary>Both volumes have 100 bytes, and a move may fill one to 75. The first has replicas of 10, 20 and 40 bytes.</summary>
    [Theory]
    [InlineData("repair", 85, 30, false, 2)]
    [InlineData("repair", 85, 36, false, 1)]
    [InlineData("repair", 85, 66, false, null)]
    [InlineData("repair", 80, 0, false, null)]
    [InlineData("repair", 85, 0, true, null)]
    [InlineData("manual", 85, 0, false, null)]
    public void The_largest_replica_that_fits_leaves_a_full_directory(string mode, int used, int usedOfOther, bool isCordoned, int? moved)
    {
        DescribeLogDirsResponse.DescribeLogDirsPartition[] replicas =
            [.. Enumerable.Range(0, 3).Select(static index =>
                new DescribeLogDirsResponse.DescribeLogDirsPartition { PartitionIndex = index, PartitionSize = 10 << index })];
        DescribeLogDirsResponse directories = new()
        {
            Results =
            [
                new() { LogDir = "/a", TotalBytes = 100, UsableBytes = 100 - used, Topics = [new() { Name = "t", Partitions = replicas }] },
                new() { LogDir = "/b", TotalBytes = 100, UsableBytes = 100 - usedOfOther, IsCordoned = isCordoned },
            ],
        };
        ConfigResolver properties = new(new Dictionary<string, string> { ["balance.mode"] = mode });

        var choice = DirectoryRelief.Choose(MetadataImage.Empty, properties, directories);

        Assert.Equal((moved, moved is null ? null : "/b"), (choice?.Replica.Partition, choice?.Directory));
    }
}
