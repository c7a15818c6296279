using System.Text.Json.Nodes;
using KafkaCompatBroker.WebConsole.Api;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>No call takes an argument that it does not understand for one that is absent.</summary>
public sealed class ArgumentTests
{
    [Fact]
    public async Task Every_call_refuses_an_unknown_argument_in_its_body_its_query_and_its_lists()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties());
        using Browser browser = new(broker);
        Dictionary<string, ApiCall> calls = new(ApiCalls.Queries.Concat(ApiCalls.Changes));
        foreach (string call in calls.Keys.Concat(["login", "logout", "session"]))
        {
            await AssertRefusedAsync(call, """{"bogus":null}""");
            await AssertRefusedAsync($"{call}?bogus=1", "");
        }

        foreach ((string name, ApiCall call) in calls)
        {
            foreach (string list in call.Takes.Split(' ').Where(static path => path.Contains('.')).Select(static path => path.Split('.')[0])
                .Distinct())
            {
                await AssertRefusedAsync(name, $$"""{"{{list}}":[{},{"bogus":1}]}""");
            }
        }

        async Task AssertRefusedAsync(string call, string body)
        {
            (int status, string response) = await browser.PostAsync(call, body);
            Assert.Equal((call, 400), (call, status));
            Assert.Contains("has no argument 'bogus'", (string?)JsonNode.Parse(response)!["error"]);
        }
    }

    [Theory]
    [InlineData("records/send", """{"topic":"orders","key":"YQ==","data":"Yg=="}""", "no argument 'data'")]
    [InlineData("records/send", """{"topic":"orders","key":"YQ=="}""", "null for a tombstone")]
    [InlineData("configs/set", """{"type":"Topic","name":"orders","configs":[{"name":"retention.ms","vaule":"-1"}]}""", "mean value?")]
    [InlineData("nodes/alter", """{"operation":"Pause","isDryRun":"yes"}""", "isDryRun: expected true or false")]
    public async Task A_mistake_that_would_have_changed_something_else_is_refused(string call, string body, string error)
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties());
        await broker.CreateTopicAsync("orders", 1, ("retention.ms", "-1"));
        using Browser browser = new(broker);

        (int status, string response) = await browser.PostAsync(call, body);

        Assert.Equal(400, status);
        Assert.Contains(error, (string?)JsonNode.Parse(response)!["error"]);
        Assert.Empty(await browser.ReadAsync("orders"));
    }

    [Fact]
    public async Task An_explicit_null_sends_a_tombstone()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties());
        await broker.CreateTopicAsync("orders");
        using Browser browser = new(broker);

        Assert.Equal(200, (await browser.PostAsync("records/send", """{"topic":"orders","key":"YQ==","value":null}""")).Status);

        JsonNode sent = await browser.CallAsync("record", new { topic = "orders", partition = 0, offset = 0 });
        Assert.Equal(("YQ==", null), ((string?)sent["key"], (string?)sent["value"]));
    }
}
