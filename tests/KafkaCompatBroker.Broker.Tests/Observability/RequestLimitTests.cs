using System.Text.Json;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Broker.Tests.WebConsole;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Broker.Tests.Observability;

/// <summary>Inputs that multiply the work of one HTTP request have limits.</summary>
public sealed class RequestLimitTests
{
    [Fact]
    public async Task Lists_and_patterns_of_Jolokia_are_bounded()
    {
        await using TestBroker node = await WatchedNode.StartAsync();
        Assert.Equal((200, 400), (await ReadAsync("*:*", 100), await ReadAsync("*:*", 101)));
        Assert.Equal((200, 400), (await ReadAsync($"{new string('*', 15)}:*", 1), await ReadAsync($"{new string('*', 16)}:*", 1)));
        string list = JsonSerializer.Serialize(Enumerable.Repeat(new { type = "version" }, 501));
        Assert.Equal(400, (int)JsonNode.Parse(await node.AskAsync("/jolokia", list))!["status"]!);

        async Task<int> ReadAsync(string mbean, int attributes)
        {
            string read = JsonSerializer.Serialize(new { type = "read", mbean, attribute = Enumerable.Repeat("Value", attributes) });
            return (int)JsonNode.Parse(await node.AskAsync("/jolokia", read))!["status"]!;
        }
    }

    [Fact]
    public async Task Filters_and_searches_of_the_console_are_bounded()
    {
        await using TestBroker node = await WatchedNode.StartAsync();
        using Visitor user = new(node);
        Assert.Equal((200, 400), (await FilterAsync(16), await FilterAsync(17)));
        Assert.Equal((200, 400), (await SearchAsync(500), await SearchAsync(501)));

        Task<int> FilterAsync(int words) => user.StatusAsync("topics", new { filter = string.Join(' ', Enumerable.Repeat("o", words)) });

        Task<int> SearchAsync(int length) => user.StatusAsync("records", new { topic = "orders", text = new string('a', length) });
    }
}
