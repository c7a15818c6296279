using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.WebConsole.Tests;

public sealed class CopyCallTests
{
    [Fact]
    public async Task A_copy_shows_its_source_until_it_is_stopped_and_a_deleted_topic_is_listed()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties(("delete.topic.keep.ms", "3600000")));
        using Browser visitor = new(broker);
        using TestClient client = await broker.ConnectAsync();
        Uuid id = await client.CreateMirrorAsync("copy");
        await client.AppendMirroredAsync(id, 0, Batches.Of("x"));

        JsonNode copy = (await visitor.CallAsync("topic", new { topic = "copy" }))["copy"]!;
        Assert.Equal(("Cluster", "old", "orders"), ($"{copy["kind"]}", $"{copy["cluster"]}", $"{copy["topic"]}"));
        Assert.Null(copy["completeAt"]);
        Assert.Equal(400, await visitor.SendAsync("copy", "refused"));
        await client.StopMirrorAsync("copy", id);
        Assert.Null((await visitor.CallAsync("topic", new { topic = "copy" }))["copy"]);

        await visitor.CallAsync("topics/delete", new { topic = "copy" });

        JsonNode deleted = Assert.Single((await visitor.CallAsync("topics/deleted"))["rows"]!.AsArray())!;
        Assert.Equal(("copy", Batches.Of("x").Length), ($"{deleted["name"]}", (long)deleted["bytes"]!));
        Assert.Equal(3600_000, (long)deleted["deadline"]! - (long)deleted["deletedAt"]!);
    }
}
