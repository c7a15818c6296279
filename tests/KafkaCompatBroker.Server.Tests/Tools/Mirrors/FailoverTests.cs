namespace KafkaCompatBroker.Tools.Tests.Mirrors;

[Trait("Group", "Slow")]
public sealed class FailoverTests : MirroredClusters
{
    [Fact]
    public async Task A_failover_and_a_restore_tell_Streams_to_delete_its_state()
    {
        await Old.WriteAsync("orders", "copied");
        await MirrorUntilAsync("mirror describe", " ago");
        string store = Directory.CreateDirectory(Files["store"]).FullName;
        await Old.RunAsync($"backup --to {store}");
        await Old.RunAsync("topics --delete --topic orders");

        Assert.Contains("delete the state.dir", (await New.RunAsync("mirror stop --topics .*")).Output);
        Assert.Contains("delete the state.dir", (await Old.RunAsync($"restore --from {store}")).Output);
    }

    [Fact]
    public async Task Verify_in_the_old_direction_finds_the_records_that_only_the_first_site_has()
    {
        await Old.WriteAsync("orders", "copied");
        await MirrorUntilAsync("mirror describe", " ago");
        await Old.WriteAsync("orders", "only at the first site");
        await New.RunAsync("mirror stop --topics .*");
        await New.WriteAsync("orders", "later", "still later");

        await New.FailsAsync($"mirror verify {Source()} --records", "orders-0");

        string json = Files.Write("delete.json", """{"version": 1, "partitions": [{"topic": "orders", "partition": 0, "offset": -1}]}""");
        await New.RunAsync($"delete-records --offset-json-file {json}");
        await New.FailsAsync($"mirror verify {Source()} --records", "not known whether its last records were copied");
    }
}
