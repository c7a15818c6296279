using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using KafkaCompatBroker.WebConsole.Api;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>A numbered step of a replay runs once, and the node says when it cannot know that.</summary>
public sealed class ReplayStepTests
{
    [Fact]
    public async Task A_step_whose_response_was_dropped_is_not_copied_again_and_an_older_one_is_refused()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties());
        foreach (string topic in (string[])["dead", "orders"]) await broker.CreateTopicAsync(topic, 1, ("retention.ms", "-1"));
        await broker.AppendAsync("dead", Batches.Of("a", "b", "c"));
        using Browser browser = new(broker), other = new(broker);
        using (TcpClient dropped = new())
        {
            string body = JsonSerializer.Serialize(Step(1, 0, 2));
            await dropped.ConnectAsync(browser.Http.BaseAddress!.Host, browser.Http.BaseAddress.Port);
            await dropped.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
                "POST /console/api/records/replay HTTP/1.1\r\nHost: localhost\r\nX-Kafka-Console: 1\r\n"
                + $"Content-Length: {body.Length}\r\n\r\n{body}"));
            await UntilAsync(async () => (await browser.ReadAsync("orders")).Count == 2);
        }

        JsonNode repeated = await browser.CallAsync("records/replay", Step(1, 0, 2));
        Assert.Equal(409, await other.StatusAsync("records/replay", Step(1, 0, 3)));
        JsonNode next = await browser.CallAsync("records/replay", Step(2, 2, 3));
        Assert.Equal(409, await other.StatusAsync("records/replay", Step(1, 0, 2)));

        Assert.Equal((2, true), ((int)repeated["copied"]!, (bool)repeated["isRepeated"]!));
        Assert.Equal((1, false, true), ((int)next["copied"]!, (bool)next["isRepeated"]!, (bool)next["followsKnownStep"]!));
        Assert.Equal(["a", "b", "c"], await browser.ReadAsync("orders"));
        Assert.Equal(400, await browser.StatusAsync("records/replay", Step(0, 0, 1)));

        static object Step(int step, int start, int end) =>
            new { topic = "dead", target = "orders", replayId = "r", step, cursor = new[] { new { partition = 0, start, end } } };
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Each_step_runs_once_whichever_tabs_request_it_and_whichever_responses_they_lose(int seed)
    {
        const int Last = 50;
        Random random = new(seed);
        ReplaySteps steps = new(bytesMax: 1 << 20);
        List<int> copied = [];
        int[] next = [1, 1, 1];
        while (next.Max() <= Last)
        {
            // Requests that overlap, and then finish or are refused.
            TaskCompletionSource<bool> succeeds = new();
            var requests = random.GetItems<int>([0, 1, 2], random.Next(1, 4)).Select(tab => (tab, number: next[tab]))
                .Select(each => (each.tab, each.number, result: RequestAsync(each.number, succeeds.Task))).ToList();
            succeeds.SetResult(random.Next(4) > 0);
            foreach ((int tab, int number, Task<JsonObject> result) in requests)
            {
                Exception? refusal = await Record.ExceptionAsync(() => result);
                if (refusal is not null) Assert.IsType<RefusedCallException>(refusal);
                else Assert.Equal((number, number > 1), ((int)(await result)["step"]!, (bool)(await result)["followsKnownStep"]!));
                if (refusal is null && random.Next(3) > 0) next[tab] = number + 1;

                // The user duplicates the leading tab again.
                if (refusal is RefusedCallException { Status: HttpStatusCode.Conflict }) next[tab] = next.Max();
            }
        }

        Assert.Equal(Enumerable.Range(1, Last), copied);

        Task<JsonObject> RequestAsync(int number, Task<bool> succeeds) => steps.RunAsync("ann", "r", number, [], async () =>
        {
            if (!await succeeds) throw RefusedCallException.Invalid("Nothing was written.");
            copied.Add(number);
            return new() { ["step"] = number };
        });
    }

    [Fact]
    public async Task A_user_displaces_only_own_replays_and_the_next_step_of_those_says_so()
    {
        ReplaySteps steps = new(bytesMax: 5_000);
        await FollowsKnownStepAsync(steps, "bob", "first", 1);
        foreach (string id in (string[])["first", "b", "c", "d", "e", "f"]) await FollowsKnownStepAsync(steps, "ann", id, 1);

        Assert.True(await FollowsKnownStepAsync(steps, "bob", "first", 2));
        Assert.True(await FollowsKnownStepAsync(steps, "ann", "f", 2));
        Assert.False(await FollowsKnownStepAsync(steps, "ann", "first", 2));
    }

    [Fact]
    public async Task The_node_does_not_vouch_for_a_step_after_an_unexpected_failure()
    {
        ReplaySteps steps = new(bytesMax: 5_000);
        await FollowsKnownStepAsync(steps, "ann", "r", 1);
        await Assert.ThrowsAsync<NotSupportedException>(() => steps.RunAsync("ann", "r", 2, [], () => throw new NotSupportedException()));

        Assert.False(await FollowsKnownStepAsync(steps, "ann", "r", 2));
    }

    [Theory]
    [InlineData("Same", 200)]
    [InlineData("Murmur2", 400)]
    public async Task Only_a_replay_that_keeps_the_partitions_continues_in_a_target_that_has_grown(string partitioner, int status)
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties());
        await broker.CreateTopicAsync("dead", 1, ("retention.ms", "-1"));
        await broker.CreateTopicAsync("orders", 1, ("max.message.bytes", "1000"));
        await broker.AppendAsync("dead", Batches.Of("a", new string('x', 2_000), "b"));
        using Browser browser = new(broker);
        object[] cursor = [new { partition = 0, start = 0, end = 3 }];
        JsonNode stopped = await browser.CallAsync("records/replay", new { topic = "dead", target = "orders", partitioner, cursor });
        await browser.CallAsync("topics/grow", new { topic = "orders", partitions = 2 });
        await UntilAsync(() => broker.Server.Metadata.Image.Topic("orders")!.Partitions.Length == 2);

        JsonNode?[] passed = [stopped["refused"]];
        Assert.Equal(
            status, await browser.StatusAsync("records/replay", new { topic = "dead", target = "orders", partitioner, cursor, passed }));

        Assert.Equal(status == 200 ? ["a", "b"] : (string[])["a"], await browser.ReadAsync("orders"));
    }

    private static async Task<bool> FollowsKnownStepAsync(ReplaySteps steps, string user, string id, int number) =>
        (bool)(await steps.RunAsync(user, id, number, [], static () => Task.FromResult<JsonObject>([])))["followsKnownStep"]!;
}
