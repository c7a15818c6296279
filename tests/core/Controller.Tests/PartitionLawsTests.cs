using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller.Tests;

/// <summary>What holds for every change of a partition, in random histories of four brokers with min.insync.replicas=2.</summary>
public sealed class PartitionLawsTests
{
    private const int NoLeader = PartitionImage.NoLeader;
    private const int InSyncMin = 2;

    private static readonly int[] Brokers = [0, 1, 2, 3];

    [Theory]
    [InlineData(true, false, FeatureCatalog.HighestMetadataVersion)]
    [InlineData(true, true, FeatureCatalog.HighestMetadataVersion)]
    [InlineData(false, false, FeatureCatalog.HighestMetadataVersion)]
    [InlineData(false, true, 11)]
    public void Every_change_keeps_the_laws(bool hasElr, bool allowsUnclean, short metadataVersion)
    {
        for (int seed = 0; seed < 40; seed++)
        {
            Random random = new(seed);
            ControllerFixture fixture = new(brokers: 0, metadataVersion);
            if (fixture.Image.HasEligibleLeaderReplicas != hasElr)
            {
                fixture.Commit(
                    [new FeatureLevelRecord { Name = FeatureNames.EligibleLeaderReplicas, FeatureLevel = (short)(hasElr ? 1 : 0) }]);
            }

            Array.ForEach(Brokers, id => fixture.Start(id));
            fixture.Create(
                "t", 1, 3, ("min.insync.replicas", $"{InSyncMin}"), ("unclean.leader.election.enable", allowsUnclean ? "true" : "false"));
            for (int step = 0; step < 60; step++)
            {
                (PartitionImage before, int logged) = (PartitionOf(fixture), fixture.Log.Count);
                Event cause = Act(fixture, random);
                foreach (PartitionChangeRecord change in fixture.Log.Skip(logged).OfType<PartitionChangeRecord>())
                {
                    PartitionImage after = PartitionChanges.Apply(before, change);
                    string? broken = FindBrokenLaw(fixture.Image, before, after, cause, allowsUnclean);
                    Assert.True(broken is null, $"Seed {seed}, step {step}: {broken} From {Describe(before)} to {Describe(after)}.");
                    before = after;
                }

                bool canLead = before.Isr.Concat(before.EligibleLeaderReplicas).Any(fixture.Image.IsActive);
                Assert.True(
                    before.Leader == NoLeader ? !canLead : fixture.Image.IsActive(before.Leader),
                    $"Seed {seed}, step {step}: the wrong broker leads {Describe(before)}.");
            }
        }
    }

    private static string? FindBrokenLaw(MetadataImage image, PartitionImage before, PartitionImage after, Event cause, bool allowsUnclean)
    {
        int[] complete = [.. before.Isr, .. before.EligibleLeaderReplicas];
        bool isElected = after.Leader != before.Leader && after.Leader != NoLeader;
        bool isUnclean = isElected && !complete.Concat(cause.CaughtUp).Contains(after.Leader);
        IEnumerable<int> eligible = !image.HasEligibleLeaderReplicas || after.Isr.Length >= Math.Min(InSyncMin, after.Replicas.Length)
            ? [] : complete.Intersect(after.Replicas).Except([.. after.Isr, cause.Crashed]);
        bool needsEpoch = after.Leader != before.Leader || before.Replicas.Except(after.Replicas).Any()
            || (RecordVersions.RaisesEpochWhenIsrShrinks(image.MetadataVersion) && before.Isr.Except(after.Isr).Any());
        (bool Holds, string Law)[] laws =
        [
            (Describe(before) != Describe(after), "A record changes something."),
            (after.Leader == NoLeader || after.Isr.Contains(after.Leader), "The leader is in the ISR."),
            (!after.Isr.Except(after.Replicas).Any(), "Only replicas are in the ISR."),
            (image.HasEligibleLeaderReplicas || after.Isr.Length > 0, "Without eligible replicas the last in-sync one is remembered."),
            (after.EligibleLeaderReplicas.Order().SequenceEqual(eligible.Order()), "A replica is eligible while it misses no commit."),
            (!isUnclean || allowsUnclean || (before.LastKnownElr.Contains(after.Leader) && complete.Length == 0), "No unclean election."),
            (isUnclean ? after.LeaderRecoveryState == 1 : after.LeaderRecoveryState <= before.LeaderRecoveryState,
                "A leader recovers after an unclean election, and after no other."),
            (after.LeaderEpoch > before.LeaderEpoch == needsEpoch, "The leader epoch rises when a replica has to learn of the change."),
            (after.Replicas.Select(DirectoryOf).SequenceEqual(after.Directories) || !RecordVersions.KeepsDirectories(image.MetadataVersion),
                "Each replica stays in the directory of its broker."),
        ];
        return laws.FirstOrDefault(static law => !law.Holds).Law;

        static Uuid DirectoryOf(int broker) => new(5, (ulong)broker);
    }

    private static Event Act(ControllerFixture fixture, Random random)
    {
        int broker = random.Next(Brokers.Length);
        int[] some = [.. Brokers.OrderBy(_ => random.Next()).Take(random.Next(1, 4))];
        switch (random.Next(7))
        {
            case 0 or 1:
                fixture.Heartbeat(broker, wantFence: fixture.Image.IsActive(broker));
                return new([]);
            case 2 when !fixture.Image.IsActive(broker):
                fixture.Start(broker, wasClean: false);
                return new([], Crashed: broker);
            case 3:
                fixture.Run(fixture.Controller.AlterPartitionReassignments(
                    new() { Topics = [new() { Name = "t", Partitions = [new() { Replicas = some }] }] }));
                return new([]);
            default:
                ProposeIsr(fixture, some);
                return new(CaughtUp: some);
        }
    }

    private static void ProposeIsr(ControllerFixture fixture, int[] followers)
    {
        PartitionImage partition = PartitionOf(fixture);
        if (partition.Leader == NoLeader) return;
        AlterPartitionRequest.PartitionData proposal = new()
        {
            LeaderEpoch = partition.LeaderEpoch,
            PartitionEpoch = partition.PartitionEpoch,
            NewIsr = [.. partition.Replicas.Where(id => id == partition.Leader || (followers.Contains(id) && fixture.Image.IsActive(id)))],
        };
        fixture.Run(fixture.Controller.AlterPartition(new()
        {
            BrokerId = partition.Leader,
            BrokerEpoch = fixture.Image.Brokers[partition.Leader].Epoch,
            Topics = [new() { TopicId = fixture.Image.Topic("t")!.Id, Partitions = [proposal] }],
        }));
    }

    private static PartitionImage PartitionOf(ControllerFixture fixture) => fixture.Image.Topic("t")!.Partitions[0];

    private static string Describe(PartitionImage partition) =>
        $"leader {partition.Leader}, recovery {partition.LeaderRecoveryState}, replicas {string.Concat(partition.Replicas)} "
        + $"+{string.Concat(partition.AddingReplicas)} -{string.Concat(partition.RemovingReplicas)}, ISR {string.Concat(partition.Isr)}, "
        + $"ELR {string.Concat(partition.EligibleLeaderReplicas)}, last {string.Concat(partition.LastKnownElr)}";

    /// <param name="CaughtUp">The followers that the leader has found in sync.</param>
    /// <param name="Crashed">The broker that has started after a crash.</param>
    private sealed record Event(int[] CaughtUp, int Crashed = -1);
}
