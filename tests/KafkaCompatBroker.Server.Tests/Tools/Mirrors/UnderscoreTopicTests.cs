namespace KafkaCompatBroker.Tools.Tests.Mirrors;

/// <summary>Anybody may create a topic whose name begins with two underscores.</summary>
public sealed class UnderscoreTopicTests : MirroredClusters
{
    [Fact]
    public async Task A_backup_leaves_out_only_internal_topics()
    {
        await Old.Node.CreateTopicAsync("__outbox");
        await Old.Node.CreateTopicAsync("__amazon_msk_canary");
        await Old.WriteAsync("__outbox", "a");
        await Old.RunAsync($"backup --to {Files.Path}");

        await New.RunAsync($"restore --from {Files.Path}");

        Assert.Equal(["__outbox", "orders"], (await New.RunAsync("topics --list")).Lines);
        Assert.Equal("0=a", New.Read("__outbox"));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_mirror_skips_only_those_that_the_target_has_of_its_own_and_says_so()
    {
        await Old.Node.CreateTopicAsync("__outbox");
        await Old.Node.CreateTopicAsync("__connect-offsets");
        await New.Node.CreateTopicAsync("__connect-offsets");
        await Old.WriteAsync("__outbox", "a");
        await Old.WriteAsync("__connect-offsets", "theirs");
        await New.WriteAsync("__connect-offsets", "ours");
        await MirrorUntilAsync("mirror describe", " ago");

        Assert.Contains("__connect-offsets is not mirrored", (await New.RunAsync($"mirror verify {Source()}")).Errors);
        await New.FailsAsync($"mirror verify {Source("topics.exclude=")}", "__connect-offsets: this cluster has no copy");
        Assert.Contains("__connect-offsets is not mirrored", (await New.RunAsync($"mirror promote {Source()}")).Errors);

        Assert.Equal(("0=a", "0=ours"), (New.Read("__outbox"), New.Read("__connect-offsets")));
        Assert.DoesNotContain("__outbox is not mirrored", (await New.RunAsync($"mirror verify {Source()}")).Errors);
    }
}
