using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.WebConsole.Tests;

public sealed class TopicIdTests
{
    [Theory]
    [InlineData("topics/delete", """{"topic":"orders","topicId":"ID"}""")]
    [InlineData("topics/grow", """{"topic":"orders","topicId":"ID","partitions":2}""")]
    [InlineData("records/delete", """{"topic":"orders","topicId":"ID"}""")]
    [InlineData("records/send", """{"topic":"orders","topicId":"ID","partition":0,"value":""}""")]
    [InlineData("records/replay", """{"topic":"dead","target":"orders","targetId":"ID","cursor":[{"partition":0,"start":0,"end":1}]}""")]
    [InlineData("configs/set", """{"type":"Topic","name":"orders","topicId":"ID","configs":[{"name":"retention.ms","value":"1"}]}""")]
    [InlineData("partitions/reassign", """{"topic":"orders","topicId":"ID","partition":0,"replicas":[{"id":1}]}""")]
    [InlineData("nodes/alter", """{"operation":"ChangeReplicationFactor","factor":1,"topics":[{"topic":"orders","topicId":"ID"}]}""")]
    public async Task A_change_reaches_only_the_topic_that_the_page_has_shown(string call, string body)
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties());
        using Browser visitor = new(broker);
        await broker.CreateTopicAsync("dead");
        await broker.AppendAsync("dead", Batches.Of("a"));
        await broker.CreateTopicAsync("orders");
        JsonNode shown = await visitor.CallAsync("topic", new { topic = "orders" });
        await visitor.CallAsync("topics/delete", new { topic = "orders" });
        await UntilAsync(() => broker.Server.Metadata.Image.Topic("orders") is null);
        Uuid id = await broker.CreateTopicAsync("orders");

        var refused = await visitor.PostAsync(call, body.Replace("\"ID\"", $"\"{shown["topicId"]}\"", StringComparison.Ordinal));
        var done = await visitor.PostAsync(call, body.Replace("\"ID\"", $"\"{id}\"", StringComparison.Ordinal));

        Assert.Equal((409, 200), (refused.Status, done.Status));
    }
}
