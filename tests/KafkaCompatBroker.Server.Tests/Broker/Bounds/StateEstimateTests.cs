using KafkaCompatBroker.Broker.Tests.Serving;
using KafkaCompatBroker.Protocol.Messages;
using Xunit.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Bounds;

/// <summary>Holds the estimates by which state is bounded against the heap.</summary>
[Collection(MemoryCollection.Name)]
[Trait("Group", "Slow")]
public sealed class StateEstimateTests(ITestOutputHelper output)
{
    private const int Rounds = 5;
    private const int PerRound = 300;

    [Theory]
    [InlineData("producers", "producer")]
    [InlineData("transactional ids", "id")]
    [InlineData("groups", "group with an offset")]
    [InlineData("groups", "member")]
    [InlineData("groups", "classic")]
    [InlineData("groups", "consumer")]
    [InlineData("groups", "share")]
    [InlineData("groups", "streams")]
    public async Task The_estimate_is_near_the_heap(string kind, string item)
    {
        await using TestBroker node = await StateClient.StartAsync(stateBytes: -1);
        using TestClient client = await node.ConnectAsync();

        List<long> growth = [];
        for (int round = 0; round < Rounds; round++)
        {
            long beforeBytes = ReachableBytes.From(node);
            for (int at = 0; at < PerRound; at++) Assert.Equal(ErrorCode.None, await CreateAsync(client, item, (round * PerRound) + at));
            growth.Add(ReachableBytes.From(node) - beforeBytes);
        }

        // A table that doubles adds to one round.
        long keptBytes = growth.Order().ElementAt(Rounds / 2) / PerRound;
        double estimatedBytes = await node.UsedBytesAsync(kind) / (Rounds * PerRound);
        output.WriteLine($"{item}: {keptBytes} bytes, estimated {estimatedBytes:F0}");
        Assert.InRange(estimatedBytes / keptBytes, 0.6, 2);
    }

    private static Task<ErrorCode> CreateAsync(TestClient client, string item, int number) => item switch
    {
        "producer" => client.WriteAsync(number),
        "id" => client.InitAsync($"{number:D20}"),
        "group with an offset" => client.CommitOffsetAsync($"{number:D20}"),
        "member" => client.JoinAsync("consumer", $"{number / 100:D20}", $"{number:D22}"),
        _ => client.JoinAsync(item, $"{number:D20}", $"{number:D22}"),
    };
}
