using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Tools.Tests.Mirrors;

public sealed class DeletedTopicTests
{
    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_deleted_topic_returns_with_the_offsets_of_its_groups_until_it_is_discarded()
    {
        using ScratchDirectory files = new();
        await using CopiedCluster cluster =
            await CopiedCluster.StartAsync("delete.topic.keep.ms=3600000", "audit.events=access", $"audit.log.file={files["audit.log"]}");
        await cluster.Node.CreateTopicAsync("orders", 2, ("segment.ms", "7200000"), ("retention.ms", "86400000"));
        await cluster.WriteTransactionsAsync("orders");
        await cluster.CommitAsync("shop", "orders", 4);
        await cluster.RunAsync("topics --delete --topic orders");
        await cluster.UntilShownAsync("restore --deleted", "2 of 2");
        JsonNode kept = JsonNode.Parse((await cluster.RunAsync("restore --deleted --json")).Output)!["topics"]![0]!;
        Assert.Equal(("orders", 2), ((string?)kept["name"], (int)kept["keptPartitions"]!));
        Assert.Equal(3_600_000, (long)kept["keptUntilMs"]! - (long)kept["deletedAtMs"]!);
        await cluster.Node.RestartAsync();

        await cluster.RunAsync("restore --deleted --topics orders", new Later(TimeSpan.FromDays(8)));
        MetadataImage image = cluster.Node.Server.Metadata.Image;
        Assert.Equal((long)kept["deletedAtMs"]!, image.MirrorNoteOf(image.Topic("orders")!.Id)!.RestorePointMs);
        await UntilAsync(() => File.ReadAllText(files["audit.log"]).Contains("\"read\"", StringComparison.Ordinal));
        await cluster.WriteAsync("orders", "again");

        Assert.Equal(("0=first 4=second 6=again", 4), (cluster.Read("orders"), cluster.Committed("shop", "orders")));
        Assert.Contains("segment.ms=7200000", (await cluster.RunAsync("topics --describe --topic orders")).Output);
        await cluster.RunAsync("topics --delete --topic orders");
        await UntilAsync(async () => (await cluster.RunAsync("restore --deleted")).Output.Split("2 of 2").Length == 3);
        await cluster.FailsAsync("restore --deleted --topics orders", "Choose one with --id");
        await cluster.FailsAsync("restore --deleted --discard --topics ord.*", "keeps ord.*");
        await cluster.RunAsync("restore --deleted --discard --topics orders");
        await cluster.FailsAsync("restore --deleted --topics orders --as copy", "There is no topic orders");
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_restored_topic_passes_the_pause_of_its_retention_on_to_its_own_restores()
    {
        using ScratchDirectory old = new(), recent = new();
        await using CopiedCluster cluster = await CopiedCluster.StartAsync("delete.topic.keep.ms=3600000");
        await cluster.Node.CreateTopicAsync("orders");
        await cluster.WriteAsync("orders", "old");
        await cluster.RunAsync($"backup --to {old.Path}", new Later(TimeSpan.FromDays(-30)));
        await cluster.RunAsync($"restore --from {old.Path} --topics orders --as first");

        await cluster.RunAsync($"backup --to {recent.Path}");
        await cluster.RunAsync($"restore --from {recent.Path} --topics first --as second");
        await cluster.RunAsync($"restore --from {recent.Path} --topics orders --as plain");
        await cluster.RunAsync("topics --delete --topic first");
        await cluster.UntilShownAsync("restore --deleted", "1 of 1");
        await cluster.RunAsync("restore --deleted --topics first");

        MetadataImage image = cluster.Node.Server.Metadata.Image;
        Assert.Equal([30, 30, 0], ((string[])["first", "second", "plain"]).Select(name => image.MirrorNoteOf(image.Topic(name)!.Id)!)
            .Select(static note => Math.Round(TimeSpan.FromMilliseconds(note.RestoredAtMs - note.RestorePointMs).TotalDays)));
    }
}
