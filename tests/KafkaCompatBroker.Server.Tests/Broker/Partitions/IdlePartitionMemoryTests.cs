using System.Globalization;
using KafkaCompatBroker.Broker.Tests.Serving;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Checkpoints;
using Xunit.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>Holds the memory of partitions without records against tests/budgets.properties.</summary>
[Collection(MemoryCollection.Name)]
public sealed class IdlePartitionMemoryTests(ITestOutputHelper output)
{
    private const int Rounds = 5;

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData("idle.partition.bytes.kept", 1, 300)]
    [InlineData("idle.topic.bytes.kept", 300, 1)]
    public async Task An_idle_partition_stays_within_its_budget(string budget, int topics, int partitions)
    {
        await using TestBroker broker = await TestBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        List<long> usedBytes = [];
        for (int round = 0; round <= Rounds; round++)
        {
            string[] names = [.. Enumerable.Range(0, topics).Select(index => $"idle-{round}-{index}")];
            CreateTopicsRequest request = new()
            {
                Topics = [.. names.Select(name => TestRequests.CreateTopic(name, partitions, 1).Topics[0])],
                TimeoutMs = 60_000,
            };
            CreateTopicsResponse response = await client.CallAsync(request, 7);
            Assert.All(response.Topics, topic => Assert.Equal(ErrorCode.None, topic.ErrorCode));
            foreach (string name in names) await UntilAsync(() => IsServedAsync(client, name, partitions - 1));
            usedBytes.Add(ReachableBytes.From(broker));
        }

        // A table that doubles adds to one round.
        long keptBytes = usedBytes.Zip(usedBytes.Skip(1), (before, after) => after - before).Order().ElementAt(Rounds / 2);
        long eachBytes = keptBytes / (topics * partitions);
        output.WriteLine($"{budget}: {eachBytes}");
        string allowed = JavaProperties.ReadFile(Path.Combine(Folders.Repository, "tests", "budgets.properties"))[budget];
        Assert.InRange(eachBytes, 1, long.Parse(allowed, CultureInfo.InvariantCulture));
    }

    private static async Task<bool> IsServedAsync(TestClient client, string topic, int partition) =>
        (await client.CallAsync(TestRequests.ListOffset(topic, partition), 7)).Topics[0].Partitions[0].ErrorCode == ErrorCode.None;
}
