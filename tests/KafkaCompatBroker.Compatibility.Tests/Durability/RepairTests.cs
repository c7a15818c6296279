using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Fixtures.NodeCluster;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>A bit flips in an old record of a partition with several replicas.</summary>
public sealed class RepairTests
{
    private const int Continue = 18;
    private const int Pause = 19;

    private static readonly NodePlan Scrubbing = Ours() with { Properties = ["log.scrub.period.ms=200"] };

    [BrokerExecutableFact]
    public async Task The_scrub_finds_damage_and_the_leader_hands_over_repairs_and_rejoins()
    {
        await using var cluster = await StartAsync(Scrubbing, Ours(), Ours());
        DamagedTopic topic = new(cluster);
        await topic.FillAsync([1, 2, 3], ("min.insync.replicas", "2"));

        topic.Flip(1, 50);
        await topic.UntilLoggedAsync(1, "Repaired offsets 50 to 50 of t-0");

        await topic.UntilInSyncAsync(1, 2, 3);
        Assert.NotEqual(1, await new ReplicatedTopics(cluster).LeaderAsync(DamagedTopic.Name));
        Assert.Equal(topic.Bytes(2), topic.Bytes(1));
        topic.AssertReadable();
    }

    [BrokerExecutableFact]
    public async Task A_segment_that_was_emptied_is_copied_back_without_a_read_or_a_scrub()
    {
        await using var cluster = await StartAsync(Ours(), Ours(), Ours());
        DamagedTopic topic = new(cluster);
        await topic.FillAsync([1, 2, 3]);
        await cluster.StopAsync(3);

        File.WriteAllBytes(Directory.GetFiles(topic.Directory(3), "*.log").Order().ElementAt(1), []);
        await cluster.StartAsync(3);

        await topic.UntilLoggedAsync(3, "Repaired offsets");
        Assert.Equal(topic.Bytes(1), topic.Bytes(3));
    }

    [BrokerExecutableFact]
    public async Task An_oldest_segment_that_is_missing_after_a_crash_is_copied_back_or_else_the_log_starts_after_it()
    {
        await using var cluster = await StartAsync(Ours("broker"), Ours("broker"), Ours("controller"));
        DamagedTopic topic = new(cluster);
        await topic.FillAsync([1, 2]);
        string[] segments = [.. Directory.GetFiles(topic.Directory(1), "*.log").Select(path => Path.GetFileName(path)).Order()];
        await UntilAsync(() => File.Exists(Path.Combine(topic.Directory(1), "leader-epoch-checkpoint")));
        await cluster.KillAsync(1);
        File.Delete(Path.Combine(topic.Directory(1), segments[0]));
        await cluster.StartAsync(1);

        await topic.UntilLoggedAsync(1, "Repaired offsets 0 to");
        Assert.Equal(topic.Bytes(2), topic.Bytes(1));

        await topic.UntilInSyncAsync(1, 2);
        foreach (int broker in (int[])[1, 2]) await cluster.StopAsync(broker);
        foreach (int broker in (int[])[1, 2]) File.Delete(Directory.GetFiles(topic.Directory(broker), "*.log").Min()!);
        foreach (int broker in (int[])[2, 1]) await cluster.StartAsync(broker);

        // Either may lead by then, and a follower that learns the new start from its leader has nothing to report.
        await topic.UntilLoggedAsync([1, 2], "are missing, and no replica has them");
        topic.AssertReadableFrom(int.Parse(Path.GetFileNameWithoutExtension(segments[1]), null));
        await UntilAsync(() => !File.Exists(Path.Combine(topic.Directory(2), segments[0])));
    }

    [BrokerExecutableFact]
    public async Task A_follower_that_rebuilds_finds_damage_and_gets_the_good_copy()
    {
        await using var cluster = await StartAsync(Ours(), Ours(), Ours());
        DamagedTopic topic = new(cluster);
        await topic.FillAsync([1, 2, 3], ("min.insync.replicas", "2"));
        await cluster.StopAsync(3);
        Directory.Delete(topic.Directory(3), recursive: true);

        topic.Flip(1, 50);
        await cluster.StartAsync(3);

        await topic.UntilInSyncAsync(1, 2, 3);
        Assert.Equal(topic.Bytes(2), topic.Bytes(3));
        Assert.Equal(topic.Bytes(2), topic.Bytes(1));
    }

    [BrokerExecutableFact]
    public async Task A_repair_waits_for_the_only_good_copy_and_loses_only_what_no_replica_has()
    {
        await using var cluster = await StartAsync(Scrubbing, Scrubbing, Ours());
        DamagedTopic topic = new(cluster);
        await topic.FillAsync([1, 2, 3]);
        await cluster.StopAsync(3);
        Array.ForEach([1, 2], broker => cluster.Node(broker).Signal(Pause));
        Array.ForEach([1, 2], broker => topic.Flip(broker, 50));
        Array.ForEach([1, 2, 3], broker => topic.Flip(broker, 150));
        Array.ForEach([1, 2], broker => cluster.Node(broker).Signal(Continue));

        await topic.UntilLoggedAsync(1, "The repair of t-0 at offset 50 waits for replicas that may have a good copy");
        await cluster.StartAsync(3);

        foreach (int broker in cluster.RunningBrokers) await topic.UntilLoggedAsync(broker, "Offsets 150 to 150 of t-0 are lost");
        await topic.UntilInSyncAsync(1, 2, 3);
        await topic.UntilLoggedAsync(1, "Repaired offsets 50 to 50");
        await topic.UntilLoggedAsync(2, "Repaired offsets 50 to 50");
        topic.AssertReadable(lost: 150);
        Assert.Equal(topic.Bytes(3), topic.Bytes(1));
        Assert.Equal(topic.Bytes(3), topic.Bytes(2));
    }

    [BrokerExecutableFact]
    public async Task A_follower_rebuilds_past_a_batch_of_which_no_good_copy_exists()
    {
        await using var cluster = await StartAsync(Ours(), Ours(), Ours());
        DamagedTopic topic = new(cluster);
        await topic.FillAsync([1, 3]);
        await cluster.StopAsync(3);
        Directory.Delete(topic.Directory(3), recursive: true);

        topic.Flip(1, 50);
        await cluster.StartAsync(3);

        await topic.UntilLoggedAsync(1, "Offsets 50 to 50 of t-0 are lost");
        await topic.UntilInSyncAsync(1, 3);
        await cluster.StopAsync(1);
        topic.AssertReadable(lost: 50);
    }

    [BrokerExecutableFact]
    public async Task A_log_that_the_other_replica_has_compacted_further_is_copied_anew()
    {
        await using var cluster = await StartAsync(
            Ours() with { Properties = ["log.cleaner.backoff.ms=100"] },
            Ours() with { Properties = ["log.cleaner.enable=false", .. Scrubbing.Properties] });
        DamagedTopic topic = new(cluster);
        await topic.FillAsync([1, 2], ("cleanup.policy", "compact"), ("min.cleanable.dirty.ratio", "0.01"));
        long active = long.Parse(Path.GetFileNameWithoutExtension(Directory.GetFiles(topic.Directory(1), "*.log").Max()!), null);
        await topic.UntilLoggedAsync(1, $" to {active}: ");

        // The first has been superseded; the second is the latest of its key below the active segment.
        topic.Flip(2, 50);
        topic.Flip(2, active - 10);

        // Had offset 50 been a tombstone, the older values of its key would be alive again in a log that only lacks that batch.
        await topic.UntilLoggedAsync(2, "Repaired offsets 50 to 50 of t-0 by copying the log anew from broker 1");
        await UntilAsync(() => topic.Bytes(1).AsSpan().SequenceEqual(topic.Bytes(2)));
        Assert.Empty(Directory.GetFiles(topic.Directory(2), "*.lost"));
    }

    [KafkaToolsFact]
    public async Task Apache_Kafka_serves_the_good_copy_and_follows_past_a_lost_batch()
    {
        await using var cluster = await StartAsync(Scrubbing, Real("broker"));
        DamagedTopic topic = new(cluster);
        await topic.FillAsync([1, 2]);

        topic.Flip(1, 50);
        await topic.UntilLoggedAsync(1, "Repaired offsets 50 to 50 of t-0 from broker 2");
        await topic.UntilInSyncAsync(1, 2);
        Assert.Equal(topic.Bytes(2), topic.Bytes(1));

        await cluster.StopAsync(2);
        Directory.Delete(topic.Directory(2), recursive: true);
        topic.Flip(1, 150);
        await cluster.StartAsync(2);
        await topic.UntilLoggedAsync(1, "Offsets 150 to 150 of t-0 are lost");
        await topic.UntilInSyncAsync(1, 2);
        Assert.Equal(topic.Bytes(1), topic.Bytes(2));
    }
}
