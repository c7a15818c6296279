using Confluent.Kafka;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>
/// A full disk stops writes, not the broker. Apache Kafka takes the directory offline instead, so this runs against our executable only.
/// </summary>
[Collection(MountCollection.Name)]
public sealed class FullDiskTests
{
    private const string Topic = "filling";

    [SmallDiskFact]
    public async Task Produce_is_refused_while_the_disk_is_full_and_works_again_when_there_is_room()
    {
        using var disk = new SmallDisk(megabytes: 48);
        await using var node = NodeCluster.OfOne(
            ["log.segment.bytes=1048576", "log.index.size.max.bytes=65536"], Path.Combine(disk.Path, "data"));
        await using var broker = await node.FormatAndLaunchAsync();
        await ConfluentClients.CreateTopicAsync(node.Bootstrap(), Topic);
        using var producer = ConfluentClients.Producer(node.Bootstrap(), config => config.MessageSendMaxRetries = 0);
        Assert.Null(await ErrorOfAsync(producer));
        var filler = Path.Combine(disk.Path, "filler");
        SmallDisk.Fill(filler);

        var stored = 1;
        ErrorCode? error;
        while ((error = await ErrorOfAsync(producer)) is null && stored < 200)
        {
            stored++;
        }

        Assert.Equal(ErrorCode.KafkaStorageError, error);
        Assert.Equal(stored, ConfluentClients.Read(node.Bootstrap(), Topic, 0, stored).Count);

        File.Delete(filler);
        var until = DateTime.UtcNow.AddSeconds(30);
        while (await ErrorOfAsync(producer) is not null)
        {
            Assert.True(DateTime.UtcNow < until, "still refused 30 s after there is room again");
            await Task.Delay(200);
        }

        await broker.StopAsync();
    }

    private static async Task<ErrorCode?> ErrorOfAsync(IProducer<string, string> producer)
    {
        try
        {
            await producer.ProduceAsync(Topic, new() { Value = new string('v', 500_000) });
            return null;
        }
        catch (ProduceException<string, string> refused)
        {
            return refused.Error.Code;
        }
    }
}

/// <summary>Needs our executable and the right to mount.</summary>
internal sealed class SmallDiskFactAttribute : FactAttribute
{
    public SmallDiskFactAttribute() =>
        Skip = Requirements.NoBrokerExecutable ?? SmallDisk.Impossible;
}
