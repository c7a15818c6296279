using System.Text.Json.Nodes;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Copying.Lanes;
using KafkaCompatBroker.Copying.Stores;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Restores;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Mirrors.Strays;
using static KafkaCompatBroker.Tools.Mirrors.RestoreOptions;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>kafka-broker restore, from a backup or from deleted topics. <see cref="StrayRestore"/> has the stray logs.</summary>
internal sealed class RestoreTool(ToolContext context, GivenOptions given, ClusterAccess cluster, CopyReport report, RestoreTarget target)
{
    public static CommandGroup Commands { get; } =
        new("restore", "creates the topics that the cluster lacks, with their records at their offsets", RestoreOptions.All, Run);

    private RestoreTerms Terms => target.Terms;

    private static int Run(ToolContext context, GivenOptions given)
    {
        RestoreOptions.Check(given);
        return CopyOptions.Run(context, given, report =>
        {
            using ClusterAccess cluster = CopyOptions.Cluster(context, given);
            RestoreTarget target = new(given, cluster, report);
            RestoreTool tool = new(context, given, cluster, report, target);
            if (given.Has(Stray.Name)) new StrayRestore(context, given, cluster, report, target).Run();
            else if (given.Has(Deleted.Name)) tool.FromDeleted();
            else tool.FromBackup();
        });
    }

    private void FromBackup()
    {
        long? atMs = CopyOptions.Time(context, given);
        using BackupStore store = StoreOptions.Open(
            context, given.Required(CopyOptions.From.Name), given.Value(CopyOptions.StoreConfig.Name), report, cluster.TimeoutMs);
        NestedStores.RequireNoneNewer(store, given.Required(CopyOptions.From.Name), atMs, report);
        RestoreRun run = target.RunFrom(new BackupSource(store, new(store, report, Terms.AcceptsLoss)));
        new BackupRestore(cluster, store, Terms, run, report).Run(atMs, given.Has(Exact.Name));
    }

    private void FromDeleted()
    {
        string[] names = given.Items(CopyOptions.Topics.Name);
        DeletedTopic[] kept = DeletedTopic.Describe(cluster, report, given.Has(Discard.Name) ? names.Contains : Terms.IsWanted);
        target.RequireAll(target.FindBrokersDown(), isForcedComplete: true);
        if (Terms.Pattern is null)
        {
            List(kept);
            return;
        }

        if (given.Value(Id.Name) is { } id && (kept = Array.FindAll(kept, topic => $"{topic.Id}" == id)).Length == 0)
        {
            throw new ToolFailure($"No topic of --topics has the id {id}. kafka-broker restore --deleted lists them.");
        }

        if (given.Has(Discard.Name))
        {
            foreach (string name in names.Except(kept.Select(static topic => topic.Name)))
            {
                report.Problem($"No broker that runs keeps {name}.");
            }

            Uuid[] ids = kept.ToArray(static topic => topic.Id);
            string list = string.Join(", ", kept.Select(static topic => $"{topic.Name} ({topic.Id})"));
            if (ids.Length == 0) return;
            report.Change(list, "discard", () =>
            {
                DeletedTopic[] discarded = DeletedTopic.Describe(cluster, report, static _ => true, ids);
                report.Say($"Discarded {CopyReport.Count(discarded.Length, "topic")}.");
            });
            return;
        }

        // A producer may have created the topic again, so the last one need not be the one that is missed.
        if (kept.GroupBy(static topic => topic.Name).FirstOrDefault(static same => same.Count() > 1) is { } several)
        {
            List([.. several]);
            throw new ToolFailure($"Several topics named {several.Key} are kept. Choose one with --id.");
        }

        Terms.RequireTopics(kept.ToArray(static topic => topic.Name), "--deleted", report);
        foreach (DeletedTopic topic in kept.Where(static topic => topic.HadRemotePart))
        {
            report.Problem($"{topic.Name} was tiered. Only its local part returns, because the remote part was deleted with it.");
        }

        if (!given.Has(Force.Name)) RequireRoom(kept);
        RestoreOrigin origin = new(MirrorSourceKind.DeletedTopic, "--deleted");
        target.RunFrom(new DeletedSource(cluster, kept)).Run(DeletedTopic.ToPoint(cluster.Id, kept), origin);
    }

    /// <summary>A broker whose disk fills deletes its kept logs, also the one that a restore is reading.</summary>
    private void RequireRoom(DeletedTopic[] kept)
    {
        HashSet<Uuid> begun = [.. target.Mirrors.Describe().Topics.Where(note => note.Name == (Terms.NewName ?? note.SourceTopic))
            .Select(static note => note.SourceTopicId)];
        TopicSize[] sizes = kept.Where(topic => !begun.Contains(topic.Id))
            .ToArray(topic => new TopicSize(topic.PartitionBytes, CopyOptions.ReplicationFactor(given) ?? topic.ReplicationFactor));
        if (DiskRoom.FindShortage(sizes, cluster.Mirrors.ReadRoom([])) is not { } shortage) return;
        throw new ToolFailure(
            $"{shortage} A full disk makes the broker delete the logs to restore, so free space first. --force takes that risk.");
    }

    private static JsonObject ToJson(DeletedTopic topic) => new()
    {
        ["name"] = topic.Name,
        ["id"] = $"{topic.Id}",
        ["partitions"] = topic.PartitionCount,
        ["keptPartitions"] = topic.KeptPartitions,
        ["bytes"] = topic.SizeBytes,
        ["deletedAtMs"] = topic.DeletedAtMs,
        ["keptUntilMs"] = topic.DeadlineMs,
    };

    private void List(DeletedTopic[] kept)
    {
        if (given.Has(Option.Json.Name))
        {
            JsonOutput.Write(context.Out, new() { ["topics"] = JsonOutput.List(kept, ToJson) });
            return;
        }

        TextTable table = new(
            Column.Names("TOPIC"), new("ID", 22), new("PARTITIONS", 10), new("SIZE", 10), new("DELETED", 24), new("KEPT UNTIL", 0));
        foreach (DeletedTopic topic in kept)
        {
            table.Add(
                topic.Name, $"{topic.Id}", $"{topic.KeptPartitions} of {topic.PartitionCount}", CopyReport.Size(topic.SizeBytes),
                CopyReport.Time(topic.DeletedAtMs), CopyReport.Time(topic.DeadlineMs));
        }

        if (kept.Length > 0) table.Write(context);
        else report.Say("No broker that runs keeps a deleted topic. They keep those that are deleted while delete.topic.keep.ms is set.");
    }
}
