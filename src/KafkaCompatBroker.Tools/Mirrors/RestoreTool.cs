using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Mirrors.Clusters;
using KafkaCompatBroker.Tools.Mirrors.Copying;
using KafkaCompatBroker.Tools.Mirrors.Stores;
using KafkaCompatBroker.Tools.Mirrors.Strays;
using static KafkaCompatBroker.Tools.Mirrors.RestoreOptions;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>
/// kafka-broker restore: chooses a point of a backup, or deleted topics, and has <see cref="RestoreTerms"/> restore that. Stray logs are
/// left to <see cref="StrayRestore"/>.
/// </summary>
internal sealed class RestoreTool(ToolContext context, GivenOptions given, ClusterAccess cluster, CopyReport report, RestoreTerms terms)
{
    public static int Run(ToolContext context, string[] arguments)
    {
        GivenOptions given = RestoreOptions.Parse(arguments);
        return CopyOptions.Run(context, given, report =>
        {
            using ClusterAccess cluster = CopyOptions.Cluster(context, given);
            RestoreTerms terms = new(context, given, cluster, report);
            RestoreTool tool = new(context, given, cluster, report, terms);
            if (given.Has(Stray.Name)) new StrayRestore(context, given, cluster, report, terms).Run();
            else if (given.Has(Deleted.Name)) tool.FromDeleted();
            else tool.FromBackup();
        });
    }

    private void FromBackup()
    {
        using BackupStore store =
            BackupStore.Open(context, given.Required(CopyOptions.From.Name), given.Value(CopyOptions.StoreConfig.Name));
        PointKey[] points = store.ListPoints();
        long? atMs = CopyOptions.Time(given);
        PointKey key = (atMs is null ? FindInterrupted(points) : null) ?? Choose(store, points, atMs);
        Point point = store.Read(key);
        string options = $"--at {CopyReport.Time(key.TimeMs)}";
        if (given.Has(Exact.Name))
        {
            PointKey next = Array.Find(points, later => later.TimeMs > atMs && store.Read(later).Selection == point.Selection)
                ?? throw new ToolFailure(
                    $"--exact needs a later point, and the newest is of {CopyReport.Time(key.TimeMs)}. Make a backup first.");
            point = new ExactPoint(atMs!.Value, store.ReadVerified).Between(Wanted(point), Wanted(store.Read(next)));
            options = $"--at {CopyReport.Time(atMs.Value)} --exact";
        }

        point = Wanted(point);
        foreach (FormerTopic former in PointSuccession.StillStored(point, points).Where(former => terms.IsWanted(former.Name)))
        {
            string wayOut = $"--at {CopyReport.Time(former.LastPointMs)} has it.";
            if (former.IsLeftOut) report.Problem($"The backup of this point left out {former.Name}. {wayOut}");
            else report.Warn($"A topic {former.Name} was deleted before this point. {wayOut}");
        }

        terms.RequireTopics(point.Topics.ToArray(static topic => topic.Name));
        report.Say($"From the point {CopyReport.Time(point.TimeMs)} of the cluster {point.ClusterId}.");
        if (terms.Pattern is null && point.Selection is not null)
        {
            report.Warn($"It was made with --topics {point.Selection}, and has no ACLs.");
        }

        foreach (string problem in point.Problems.Where(Concerns)) report.Problem($"The backup is incomplete. {problem}");
        if (point.Subjects.Count > 0) report.Try("The schemas were not restored.", () => RestoreSchemas(point.Subjects));
        terms.Restore(point, new BackupSource(store), new(MirrorSourceKind.Backup, options, CopyOptions.ReplicationFactor(given) ?? -1));
        if (terms.Pattern is null) RestoreSettings(point.Settings);
    }

    /// <summary>The newest point up to a time, but not one of --topics that lacks what is wanted while an older one may have it.</summary>
    private PointKey Choose(BackupStore store, PointKey[] points, long? atMs)
    {
        PointKey newest = store.Choose(points, atMs);
        return Array.FindLast(points, key => key.TimeMs <= newest.TimeMs && Covers(store.Read(key))) ?? newest;

        bool Covers(Point point) => terms.Pattern is null ? point.Selection is null
            : !PointSuccession.MayLeaveOut(point, terms.IsWanted) || (Wanted(point).Topics is { Count: > 0 } topics
                && !terms.Pattern.Unmatched(topics.ToArray(static topic => topic.Name)).Any());
    }

    private bool Concerns(string problem) =>
        problem.StartsWith(GroupCalls.OffsetsProblem, StringComparison.Ordinal) ? !given.Has(SkipGroups.Name) : terms.Pattern is null;

    /// <summary>A repeated command continues with the point that it began with, even if a backup has been made since.</summary>
    private PointKey? FindInterrupted(PointKey[] points)
    {
        HashSet<string> begun =
        [
            .. from note in terms.Mirrors.Describe().Topics
               where note is { IsStopped: false, SourceKind: (sbyte)MirrorSourceKind.Backup }
               where terms.IsWanted(note.SourceTopic) && note.Name == (terms.NewName ?? note.SourceTopic)
               select note.Detail,
        ];
        return Array.FindLast(points, point => begun.Contains($"--at {CopyReport.Time(point.TimeMs)}"));
    }

    private void FromDeleted()
    {
        string[] names = given.Items(CopyOptions.Topics.Name);
        DeletedTopic[] kept = DeletedTopic.Describe(cluster, report, given.Has(Discard.Name) ? names.Contains : terms.IsWanted);
        terms.RequireAll(terms.FindBrokersDown(), isForcedComplete: true);
        if (terms.Pattern is null)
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
            if (ids.Length > 0) report.Change(list, "discard", () => DeletedTopic.Describe(cluster, report, static _ => true, ids));
            return;
        }

        // A producer may have created the topic again, so the last one need not be the one that is missed.
        if (kept.GroupBy(static topic => topic.Name).FirstOrDefault(static same => same.Count() > 1) is { } several)
        {
            List([.. several]);
            throw new ToolFailure($"Several topics named {several.Key} are kept. Choose one with --id.");
        }

        terms.RequireTopics(kept.ToArray(static topic => topic.Name));
        foreach (DeletedTopic topic in kept.Where(static topic => topic.HadRemotePart))
        {
            report.Problem($"{topic.Name} was tiered. Only its local part returns, because the remote part was deleted with it.");
        }

        if (!given.Has(Force.Name))
        {
            HashSet<Uuid> begun = [.. terms.Mirrors.Describe().Topics.Where(note => note.Name == (terms.NewName ?? note.SourceTopic))
                .Select(static note => note.SourceTopicId)];
            RestoreRoom.Require(cluster, Array.FindAll(kept, topic => !begun.Contains(topic.Id)), CopyOptions.ReplicationFactor(given));
        }

        RestoreOrigin origin = new(MirrorSourceKind.DeletedTopic, "--deleted", CopyOptions.ReplicationFactor(given) ?? -1);
        terms.Restore(DeletedTopic.ToPoint(cluster.Id, kept), new DeletedSource(cluster, kept), origin);
    }

    private void List(DeletedTopic[] kept)
    {
        TextTable table = new(
            Column.Names("TOPIC"), new("ID", 22), new("PARTITIONS", 10), new("SIZE", 10), new("DELETED", 24), new("KEPT UNTIL", 0));
        foreach (DeletedTopic topic in kept)
        {
            table.Add(
                topic.Name, $"{topic.Id}", $"{topic.KeptPartitions} of {topic.PartitionCount}", BalanceClient.Size(topic.SizeBytes),
                CopyReport.Time(topic.DeletedAtMs), CopyReport.Time(topic.DeadlineMs));
        }

        if (kept.Length > 0) table.Write(context);
        else report.Say("No broker that runs keeps a deleted topic. They keep those that are deleted while delete.topic.keep.ms is set.");
    }

    private void RestoreSchemas(IReadOnlyList<Subject> subjects)
    {
        using RegistryCopy? registry = RegistryCopy.Of(context, cluster);
        if (registry is null && terms.Pattern is not null) return;
        if (registry is null) throw new ToolFailure($"Set {RegistryCopy.UrlProperty} in the file of --command-config.");
        report.Say(
            $"{(report.IsDryRun ? "Would import" : "Imported")} {CopyReport.Count(registry.Import(subjects, report.IsDryRun), "schema")}.");
    }

    /// <summary>The ACLs come last, because they may take rights from the user who restores.</summary>
    private void RestoreSettings(ClusterSettings settings)
    {
        SettingsCopy copy = new(cluster, report);
        Acl[] acls = AclChanges.Chosen(settings.Acls, terms.Filter);
        NamedProperties[] groups = [.. settings.GroupProperties.Where(group => terms.Filter.HasGroup(group.Name))];
        report.Try("Quotas were not restored.", () => copy.AddQuotas(settings.Quotas));
        report.Try("Properties of groups were not restored.", () => copy.AddGroupProperties(groups));
        if (acls.Length > 0) report.Try("ACLs were not restored.", () => copy.ChangeAcls(ours => AclChanges.ForRestore(acls, ours)));
        if (settings.ScramUsers.Count > 0)
        {
            report.Say($"Not restored, as a backup has no passwords: the users {string.Join(", ", settings.ScramUsers)}");
        }

        foreach ((string broker, IReadOnlyDictionary<string, string> properties) in settings.BrokerProperties)
        {
            string list = string.Join(' ', properties.Select(static property => $"{property.Key}={property.Value}"));
            report.Say($"Not restored: the dynamic properties of {(broker == "" ? "all brokers" : $"broker {broker}")}: {list}");
        }
    }

    private Point Wanted(Point point) => point with { Topics = [.. point.Topics.Where(topic => terms.IsWanted(topic.Name))] };
}
