using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.WebConsole.Api;

namespace KafkaCompatBroker.WebConsole.Tests;

public sealed class CallSubjectTests
{
    private static readonly (string Call, object Arguments, string Subject)[] Changes =
    [
        ("nodes/alter", new { operation = "Decommission", broker = 3 }, "Decommission 3"),
        ("nodes/alter", new { topics = new[] { new { topic = "a" }, new { topic = "b" } }, factor = 2 }, "a b"),
        ("partitions/reassign", new { topic = "orders", partition = 2 }, "orders 2"),
        ("leaders/elect", new { }, ""),
        ("topics/create", new { topic = "orders" }, "orders"),
        ("topics/grow", new { topic = "orders", partitions = 2 }, "orders"),
        ("topics/delete", new { topic = "orders" }, "orders"),
        ("configs/set", new { type = "Broker", name = 1, configs = new[] { new { name = "a", value = "secret" } } }, "Broker 1"),
        ("records/send", new { topic = "orders", key = "secret", value = "secret" }, "orders"),
        ("records/replay", new { topic = "dead", target = "orders", text = "secret" }, "dead orders"),
        ("records/delete", new { topic = "orders" }, "orders"),
        ("subjects/register", new { subject = "orders-value", schema = "secret" }, "orders-value"),
        ("subjects/level", new { subject = "orders-value", level = "NONE" }, "orders-value"),
        ("subjects/delete", new { subject = "orders-value", version = 2 }, "orders-value 2"),
        ("groups/delete", new { group = "shop" }, "shop"),
        ("members/remove", new { group = "shop", member = "first" }, "shop first"),
        ("offsets/set", new { group = "shop" }, "shop"),
        ("offsets/delete", new { group = "shop", topic = "orders" }, "orders shop"),
        ("users/set", new { user = "ann", password = "secret" }, "ann"),
        ("users/delete", new { user = "ann" }, "ann"),
        ("acls/create", new { principal = "User:ann", type = "Topic", name = "orders", operation = "Read" }, "User:ann Topic orders Read"),
        ("acls/delete", new { principal = "User:ann", type = "Group", name = "shop", operation = "Read" }, "User:ann Group shop Read"),
        ("quotas/set", new { entity = new[] { new { type = "user", name = "ann" } } }, "user ann"),
    ];

    [Fact]
    public void Every_change_has_its_subject_and_no_secret()
    {
        HttpRequest request = new("POST", "/", new Dictionary<string, string>(), IPAddress.Loopback);

        Assert.Equal(ApiCalls.Changes.Keys, Changes.Select(static change => change.Call).Distinct());
        Assert.All(Changes, change =>
            Assert.Equal(change.Subject, CallSubject.Of(request with { Body = JsonSerializer.SerializeToUtf8Bytes(change.Arguments) })));
    }

    [Fact]
    public async Task A_refused_change_is_audited_with_its_subject()
    {
        await using TestBroker broker = await StartAsync("read");
        using Browser browser = new(broker);

        Assert.Equal(403, await browser.StatusAsync("groups/delete", new { group = "shop" }));

        Assert.Equal(["call:groups/delete shop"], await StopAndReadAsync(broker));
    }

    [Fact]
    public async Task A_change_is_audited_with_its_subject_even_beside_a_malformed_argument()
    {
        await using TestBroker broker = await StartAsync("full");
        using Browser browser = new(broker);

        await browser.CallAsync("topics/create", new { topic = "orders" });
        await browser.CallAsync("nodes/alter", new { operation = "Pause", topic = "orders", topics = new[] { new { topic = new { } } } });

        Assert.Equal(["call:topics/create orders", "call:nodes/alter orders Pause [malformed]"], await StopAndReadAsync(broker));
    }

    private static Task<TestBroker> StartAsync(string mode) =>
        TestBroker.StartAsync(Browser.Properties(("console.mode", mode), ("audit.log.file", "{directory}/audit.log")));

    private static async Task<IEnumerable<string>> StopAndReadAsync(TestBroker broker)
    {
        await broker.Server.StopAsync();
        return (await File.ReadAllLinesAsync(Path.Combine(broker.Directory, "audit.log"))).Select(static line => JsonNode.Parse(line)!)
            .Where(static line => $"{line["action"]}" == "console-call")
            .Select(static line => $"{line["resource"]} {line["details"]?["arguments"]}");
    }
}
