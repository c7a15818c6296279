using System.Text.Json;
using System.Text.Json.Nodes;

namespace KafkaCompatBroker.Metrics.Tests;

/// <summary>Inputs that multiply the work of one HTTP request have limits.</summary>
public sealed class JolokiaLimitTests
{
    [Fact]
    public async Task Lists_and_patterns_of_Jolokia_are_bounded()
    {
        await using TestBroker node = await WatchedNode.StartAsync();
        Assert.Equal((200, 400), (await ReadAsync("*:*", 100), await ReadAsync("*:*", 101)));
        Assert.Equal((200, 400), (await ReadAsync($"{new string('*', 15)}:*", 1), await ReadAsync($"{new string('*', 16)}:*", 1)));
        string list = JsonSerializer.Serialize(Enumerable.Repeat(new { type = "version" }, 501));
        Assert.Equal(400, (int)JsonNode.Parse(await node.HttpRequestAsync("/jolokia", list))!["status"]!);

        async Task<int> ReadAsync(string mbean, int attributes)
        {
            string read = JsonSerializer.Serialize(new { type = "read", mbean, attribute = Enumerable.Repeat("Value", attributes) });
            return (int)JsonNode.Parse(await node.HttpRequestAsync("/jolokia", read))!["status"]!;
        }
    }
}
