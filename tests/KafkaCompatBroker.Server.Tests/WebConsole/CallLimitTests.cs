namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>Inputs that multiply the work of one HTTP request have limits.</summary>
public sealed class CallLimitTests
{
    [Fact]
    public async Task Filters_and_searches_of_the_console_are_bounded()
    {
        await using TestBroker node = await WatchedNode.StartAsync();
        using Browser user = new(node);
        Assert.Equal((200, 400), (await FilterAsync(16), await FilterAsync(17)));
        Assert.Equal((200, 400), (await SearchAsync(500), await SearchAsync(501)));

        Task<int> FilterAsync(int words) => user.StatusAsync("topics", new { filter = string.Join(' ', Enumerable.Repeat("o", words)) });

        Task<int> SearchAsync(int length) => user.StatusAsync("records", new { topic = "orders", text = new string('a', length) });
    }
}
