using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Points;

namespace KafkaCompatBroker.Simulation.Copies;

/// <summary>The faults of the source, and what its operator does.</summary>
internal sealed class SourceNemesis(CopyHistory history)
{
    private static readonly CopyFeatures[] Acts =
    [
        CopyFeatures.Outages, CopyFeatures.MovingCoordinators, CopyFeatures.HiddenTopics, CopyFeatures.Retention, CopyFeatures.NewOutputs,
        CopyFeatures.Resets, CopyFeatures.DeletedTopics, CopyFeatures.ChangedSettings,
    ];

    private readonly CopyFeatures[] _acts = Array.FindAll(Acts, history.Has);
    private int _left = 12;

    private ModelCluster Source => history.Source;

    private SimulatedRandom Random => history.Random;

    public void Act()
    {
        if (_acts.Length == 0 || _left-- <= 0) return;
        CopyFeatures act = Random.Pick(_acts);
        ModelTopic topic = Random.Pick([.. Source.Topics.Values]);
        long untilMs = history.WallClockMs + Random.Exponential(6_000);
        history.Tell($"{act} ({topic.Name}, {untilMs - history.WallClockMs} ms)");
        switch (act)
        {
            case CopyFeatures.Outages when Random.Chance(250):
                Source.DownUntilMs = Math.Max(Source.DownUntilMs, untilMs);
                break;
            case CopyFeatures.Outages:
                Random.Pick(topic.Logs).OfflineUntilMs = untilMs + (Random.Chance(200) ? 100_000 : 0);
                break;
            case CopyFeatures.MovingCoordinators:
                Source.Groups.MoveCoordinator(Random.Pick(["first", "second", Applications.Auditor]), Random.Next(1, 4));
                break;

            // No command can miss a topic that it was never allowed to see.
            case CopyFeatures.HiddenTopics when history.Destination.Topics.ContainsKey(topic.Name):
                topic.HiddenUntilMs = untilMs;
                break;
            case CopyFeatures.Retention:
                Source[Applications.Events].DeleteBefore(Source[Applications.Events].End - Random.Next(4));
                break;
            case CopyFeatures.NewOutputs:
                history.Applications.AddOutput();
                break;
            case CopyFeatures.Resets when Random.Chance(250):
                Source.Groups.Forget(static key => key.Group == Applications.Reader);
                break;
            case CopyFeatures.Resets:
                Source.Groups.Offsets[(Applications.Reader, new(Applications.Events, 0))] = Source[Applications.Events].Start;
                break;
            case CopyFeatures.DeletedTopics:
                if (!Source.Topics.Remove(Applications.Scratch)) history.Applications.CreateScratch();
                break;
            case CopyFeatures.ChangedSettings:
                topic.Properties[Random.Pick(["min.insync.replicas", "min.compaction.lag.ms"])] = $"{Random.Next(1, 4)}";
                Acl denial = ModelSettings.Reading(Random.Pick([Applications.User, "User:*"]), topic.Name, AclPermission.Deny);
                if (!Source.Settings.Acls.Remove(denial)) Source.Settings.Acls.Add(denial);
                break;
        }
    }
}
