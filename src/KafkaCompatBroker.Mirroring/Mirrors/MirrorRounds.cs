using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>
/// A mirror. Its records are copied without a pause. Beside that, each round reads a point, waits for the records of that point, and then
/// sets the offsets of groups and notes the time.
/// </summary>
public sealed class MirrorRounds
{
    public const string WayOut = "mirror run --recover TOPIC deletes the copy and begins it again.";

    private const int ThoroughMs = 60_000;
    private const int DetailLengthMax = 2_000;

    // A partition without a leader holds back the offsets of all groups for this long.
    private const int PatienceMs = 10_000;

    // Long enough for a commit that is under way. A longer transaction must not hold back the offsets of all groups.
    private const int TransactionWaitMs = 2_000;

    // Each note is a record in the metadata log. With more topics than this, the time is noted once a minute.
    private const int TopicsNotedAlways = 100;

    private readonly MirrorTerms _terms;
    private readonly CopyReport _report;
    private readonly ICopier _copier;
    private readonly Dictionary<string, IReadOnlyList<GroupOffset>> _applied = [];
    private long _thoroughAtMs;
    private bool _isThoroughRound;

    public MirrorRounds(MirrorTerms terms, CopyReport report, ICopier copier)
    {
        _terms = terms;
        _report = report;
        Mirrors = new(terms.Destination, report);
        if (terms.Source.Id == terms.Destination.Id)
        {
            throw new CommandFailure($"The source and the cluster have the same id, {terms.Source.Id}.");
        }

        if (terms.Source.Registry is not null && terms.Destination.Registry is null)
        {
            throw new CommandFailure($"The source's file has {ISchemaRegistry.UrlProperty}. Set it in the file of --command-config too.");
        }

        Reader = new(terms.Source, report, terms.Filter, terms.Pattern)
        {
            PatienceMs = PatienceMs,
            TransactionWaitMs = TransactionWaitMs,
        };
        _copier = copier;
        Set = new(terms, Mirrors, _copier, report);
    }

    public MirrorTopics Mirrors { get; }

    public MirrorSet Set { get; }

    public PointReader Reader { get; }

    /// <summary>
    /// Finds new topics and partitions, and once a minute changed properties. Returns the source's topics that have a mirror.
    /// </summary>
    public PointTopic[] FollowTopics(bool isThorough = false)
    {
        isThorough |= _report.NowMs >= _thoroughAtMs;
        Set.Follow(Reader.ReadTopics(isThorough), isThorough);
        if (isThorough)
        {
            _thoroughAtMs = _report.NowMs + ThoroughMs;
            _isThoroughRound = true;
        }

        _report.Problems(Set.FindProblems());
        return [.. Set.Topics.Select(static mirror => mirror.Source).OfType<PointTopic>()];
    }

    /// <summary>Waits for the records of a point and applies the rest of it. Reports and returns what is missing.</summary>
    /// <param name="point">The point.</param>
    /// <param name="isLast">Whether no more records will be copied.</param>
    public List<CopyProblem> Apply(Point point, bool isLast = false)
    {
        List<CopyProblem> found = [.. point.Problems];

        // Read after the ends, so that every record of the point has its schema.
        if (_isThoroughRound && _terms.Source.Registry is { } registry
            && _report.Attempt(() => _terms.Destination.Registry!.Import(registry.ReadAll(), _report.IsDryRun)) is { } cause)
        {
            found.Add(new(ProblemKind.Settings, $"Schemas were not copied. {cause}"));
        }

        if (!_report.IsDryRun)
        {
            AwaitRecords(point);
            Dictionary<string, string?[]> problems = FindProblems(point);
            bool hasNewMirror = Set.Topics.Any(mirror => mirror.Source is not null && !problems.ContainsKey(mirror.Note.Name));
            if (hasNewMirror) found.Add(new(ProblemKind.Records, "A topic got its mirror only now, so no offsets were set."));

            // A topic may have been promoted during the wait, and its groups may have gone on here.
            foreach (var stopped in Mirrors.Describe().Topics.Where(static note => note.IsStopped)) problems.Remove(stopped.Name);
            found.AddRange(problems.SelectMany(static topic => CopyProblem.OfPartitions(topic.Key, topic.Value)));
            bool lacksRecords = found.Concat(Set.FindProblems()).Any(static problem => problem.Kind == ProblemKind.Records);
            ILookup<string, string> held = SetOffsets(point.Groups, problems, lacksRecords, found);
            Note(point, problems, held);

            // A group that could not be read or set still has its earlier offset here, and needs the records from there on.
            if (!lacksRecords && point.Problems.Count == 0) ReleaseStarts(Join(point).Where(each => !held.Contains(each.Read.Name)));
        }

        if (_isThoroughRound && (Set.Topics.Count > 0 || _report.IsDryRun)) CopySettings(isLast, found);
        _isThoroughRound = false;
        found.AddRange(Set.FindProblems());
        _report.Problems(found);
        return found;
    }

    private IEnumerable<(MirroredTopic Mirror, PointTopic Read)> Join(Point point) =>
        Set.Topics.Join(
            point.Topics, static mirror => mirror.Note.Name, static topic => topic.Name, static (mirror, topic) => (mirror, topic));

    internal void AwaitRecords(Point point)
    {
        CopyWait wait = new(
            _report, _copier,
            Join(point).SelectMany(static each => each.Mirror.Copies.Zip(each.Read.Partitions))
                .Select(static each => (each.First, new LogRange(each.Second.Start, each.Second.End))));

        // The first copy can take hours.
        while (!wait.Run(PatienceMs, _thoroughAtMs)) FollowTopics();
    }

    /// <summary>For each topic that still has a mirror, why each partition lacks records of the point.</summary>
    private Dictionary<string, string?[]> FindProblems(Point point)
    {
        Dictionary<string, string?[]> problems = [];
        foreach ((MirroredTopic mirror, PointTopic read) in Join(point))
        {
            problems[read.Name] = read.Partitions.ToArray((partition, index) =>
            {
                if (mirror.Copies.ElementAtOrDefault(index) is not { } copy) return "The mirror lacks the partition.";
                string? problem =
                    copy.NeedsNewCopy is { } reason ? $"{reason} {WayOut}" : partition.Problem ?? CopyWait.FindProblem(copy, partition.End);
                if (problem is null) copy.CompleteAtMs = point.TimeMs;
                return problem;
            });
        }

        return problems;
    }

    /// <summary>
    /// While any partition is incomplete, all groups keep their earlier offsets, because any of them may have written its results there.
    /// Returns the groups that keep them, by the topics that they read.
    /// </summary>
    private ILookup<string, string> SetOffsets(
        IEnumerable<PointGroup> groups, Dictionary<string, string?[]> problems, bool lacksRecords, List<CopyProblem> found)
    {
        // Unchanged offsets are compared once a minute, because they may have expired here.
        PointGroup[] due =
        [
            .. from each in groups
               let offsets = each.Offsets.Where(offset => problems.ContainsKey(offset.Topic)).ToArray()
               where offsets.Length > 0 && (_isThoroughRound || !offsets.SequenceEqual(_applied.GetValueOrDefault(each.Id, [])))
               select each with { Offsets = offsets },
        ];
        OffsetCopy copy = new(_terms.Destination, _report);
        if (lacksRecords && _isThoroughRound)
        {
            var expiring = copy.Set(
                Array.FindAll(due, static group => !group.IsShareGroup),
                static (group, ours) => ours.IntersectBy(group.Offsets.Select(static each => each.Key()), static each => each.Key()));
            foreach ((string id, string cause) in expiring) _report.Warn($"The offsets of the group {id} may expire. {cause}");
        }

        var failed = copy.Set(
            lacksRecords ? [] : due, (group, ours) => OffsetChanges.Plan(group.Offsets, _applied.GetValueOrDefault(group.Id, []), ours));
        found.AddRange(failed.Select(static each => CopyProblem.OfOffsets($"the group {each.Key} were not set. {each.Value}")));
        List<(string Topic, string Group)> held = [];
        foreach ((string id, _, IReadOnlyList<GroupOffset> offsets) in due)
        {
            if (lacksRecords || failed.ContainsKey(id)) held.AddRange(offsets.Select(offset => (offset.Topic, id)).Distinct());
            else _applied[id] = offsets;
        }

        foreach (string gone in _applied.Keys.Except(groups.Select(static group => group.Id)).ToArray()) _applied.Remove(gone);
        return held.ToLookup(static each => each.Topic, static each => each.Group);
    }

    private static void ReleaseStarts(IEnumerable<(MirroredTopic Mirror, PointTopic Read)> topics)
    {
        foreach (var (copy, read) in topics.SelectMany(static each => each.Mirror.Copies.Zip(each.Read.Partitions)))
        {
            copy.StartMax = Math.Max(copy.StartMax, read.Start);
        }
    }

    private void Note(Point point, Dictionary<string, string?[]> problems, ILookup<string, string> heldGroups)
    {
        List<AlterMirrorsRequest.TopicData> updates = [];
        foreach (MirroredTopic mirror in Set.Topics.Where(mirror => mirror.Problem is not null || problems.ContainsKey(mirror.Note.Name)))
        {
            string name = mirror.Note.Name;
            string detail = mirror.Problem ?? string.Join(' ', CopyProblem.Lines(problems[name]));
            if (heldGroups.Contains(name)) detail += $" The offsets of these groups are held back: {string.Join(", ", heldGroups[name])}";
            if (heldGroups.Contains(name) && Set.Refused.Count > 0) detail += $". No mirror was made of: {string.Join(", ", Set.Refused)}";
            if (point.Problems is [var first, ..]) detail += $" {first.Text}";
            detail = detail[..Math.Min(detail.Length, DetailLengthMax)];
            bool isDue = detail == "" && (_isThoroughRound || Set.Topics.Count <= TopicsNotedAlways || mirror.Note.CompleteAtMs < 0);
            if (!isDue && detail == mirror.Note.Detail) continue;
            long completeAtMs = detail == "" ? point.TimeMs : -1;
            updates.Add(new() { Name = name, TopicId = mirror.Note.TopicId, Detail = detail, CompleteAtMs = completeAtMs });
        }

        Mirrors.Alter(MirrorOperation.Update, updates);
    }

    /// <summary>Quotas and the properties of groups need rights that a mirror can do without.</summary>
    private void CopySettings(bool isLast, List<CopyProblem> found)
    {
        ISettingCalls source = _terms.Source.Settings;
        SettingsCopy copy = new(_terms.Destination, _report);
        // A default quota would throttle this command, which does the work of all the source's producers.
        bool IsWanted(Quota quota) => isLast || quota.Entity.Any(static part => part.Name is not null);
        _report.Try("Quotas are not copied.", () => copy.AddQuotas([.. source.ReadQuotas().Where(IsWanted)]), isOptional: true);
        _report.Try("Properties of groups are not copied.", () => copy.AddGroupProperties(source.ReadGroupProperties(_terms.Filter)),
            isOptional: true);
        if (!_terms.Filter.HasPrincipals) return;
        string? cause = _report.Attempt(() =>
        {
            Acl[] acls = source.ReadAcls() ?? throw new CommandFailure("acls.principals is set, but the source has no authorizer.");
            copy.ChangeAcls(ours => AclChanges.ForMirror(acls, ours, _terms.Filter));
        });
        if (cause is not null) found.Add(new(ProblemKind.Settings, $"ACLs were not copied. {cause}"));
    }
}
