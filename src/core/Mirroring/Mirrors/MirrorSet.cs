using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>Keeps the destination's topics, their partitions and their properties in step with the source's. It deletes none.</summary>
public sealed class MirrorSet(MirrorTerms terms, MirrorTopics mirrors, MirrorSchemas schemas, ICopier copier, CopyReport report)
{
    /// <summary>For this long after a command has seen that a topic was never complete, it passes gaps without comparing keys.</summary>
    public const int FirstCopyLeaseMs = 120_000;

    private const string Hidden = "The source no longer lists the topic: the user may lack DESCRIBE on it. The copy is kept.";

    private readonly Dictionary<Uuid, MirroredTopic> _topics = [];
    private readonly HashSet<string> _refused = [];

    // The promoted topics, with their ids at the source. One that is then deleted here must not be mirrored again.
    private readonly Dictionary<string, Uuid> _stopped = [];
    private long _notesReadAtWallClockMs;

    public IReadOnlyCollection<MirroredTopic> Topics => _topics.Values;

    /// <summary>How many topics were mirrors of this source and have been stopped.</summary>
    public int Stopped => _stopped.Count;

    public bool IsStopped(PointTopic source) => _stopped.TryGetValue(source.Name, out Uuid id) && source.Continues(source.Name, id);

    /// <param name="source">The source's topics.</param>
    /// <param name="isFull">Whether to compare the properties of all topics, and to try again what was refused.</param>
    public void Synchronize(PointTopic[] source, bool isFull)
    {
        if (isFull) _refused.Clear();
        _notesReadAtWallClockMs = report.WallClockMs;
        MirrorData[] all = mirrors.Describe().Topics;
        List<MirrorData> notes = [.. all.Where(terms.Includes)];
        foreach (MirrorData note in notes.Where(static note => note.IsStopped)) _stopped[note.Name] = note.SourceTopicId;
        notes.RemoveAll(static note => note.IsStopped);
        bool isComplete = notes.Exists(static note => note.CompleteAtMs >= 0)
            && notes.TrueForAll(static note => note.CompleteAtMs >= 0 || MirrorStatus.Parse(note).IsJoining);
        PointTopic[] added =
            [.. source.Where(topic => !IsStopped(topic)).ExceptBy(notes.Select(static note => note.Name), static topic => topic.Name)];
        notes.AddRange(Create(added, isJoining: isComplete).Where(static note => !note.IsStopped));
        foreach (Uuid gone in _topics.Keys.Except(notes.Select(static note => note.TopicId)).ToArray())
        {
            _topics[gone].Copies.ForEach(static copy => copy.IsRemoved = true);
            report.Say($"{_topics[gone].Note.Name} is no longer a mirror.");
            _topics.Remove(gone);
        }

        Dictionary<string, PointTopic> byName = source.ToDictionary(static topic => topic.Name);
        string[] hidden = terms.Source.Topics.FindUndeleted([.. notes.Select(static note => note.Name).Except(byName.Keys)]);
        foreach (MirrorData note in notes)
        {
            _topics.TryAdd(note.TopicId, new(note));
            MirroredTopic mirror = _topics[note.TopicId];
            PointTopic? topic = byName.GetValueOrDefault(note.Name);
            mirror.Note = note;
            mirror.Problem = hidden.Contains(note.Name) ? Hidden : FindProblem(note, topic);
            mirror.Source = mirror.Problem is null ? topic : null;
        }

        MirroredTopic[] healthy = [.. _topics.Values.Where(static mirror => mirror.Source is not null)];
        NoteOwnProperties(healthy);
        SynchronizeProperties(Array.FindAll(healthy, mirror => isFull || mirror.HaveSourcePropertiesChanged));
        SynchronizePartitions(healthy);
    }

    /// <summary>What the last call of <see cref="Synchronize"/> could not do.</summary>
    public IEnumerable<CopyProblem> FindProblems()
    {
        if (_refused.Count > 0) yield return new(ProblemKind.Records, $"No mirror was made of: {string.Join(", ", _refused)}");
        foreach (MirroredTopic mirror in _topics.Values)
        {
            string name = mirror.Note.Name;
            if (mirror.Problem is { } problem)
            {
                yield return new(ProblemKind.Records, $"{name}: {problem}");
            }
            else if (mirror is { IsDeleted: false, PropertiesProblem: { } cause })
            {
                yield return new(ProblemKind.Settings, $"The properties of {name} were not copied. {cause}");
            }
        }
    }

    /// <summary>The names of --topics that are no mirror of this source, and never were.</summary>
    public IEnumerable<string> Unmatched() =>
        terms.Pattern?.Unmatched([.. _topics.Values.Select(static mirror => mirror.Note.Name), .. _stopped.Keys]) ?? [];

    private static string? FindProblem(MirrorData note, PointTopic? topic) =>
        topic?.Continues(note.SourceTopic, note.SourceTopicId) == false
            ? MirrorStatus.NewCopyNeeded("The source's topic was deleted and created again.") : topic?.Partitions[0].Problem;

    private MirrorData[] Create(PointTopic[] topics, bool isJoining)
    {
        _refused.IntersectWith(topics.Select(static topic => topic.Name));
        topics = Array.FindAll(topics, topic => _refused.Add(topic.Name));
        foreach (PointTopic topic in topics.Where(topic => _stopped.ContainsKey(topic.Name)))
        {
            report.Problem($"{topic.Name} was promoted or stopped here, and the source has a new topic of that name. Each side may "
                    + "have records that the other lacks. Leave it out with topics.exclude. Or save it with kafka-broker backup at the "
                    + "side that the applications do not use, and delete it there.");
        }

        topics = Array.FindAll(topics, topic => !_stopped.ContainsKey(topic.Name));
        foreach (PointTopic topic in topics)
        {
            if (topic.Partitions[0].Problem is { } problem) report.Problem($"{topic.Name}: {problem}");
            else terms.Properties.Report(topic, report);
        }

        topics = schemas.Accept(Array.FindAll(topics, static topic => topic.IsComplete()), "mirrored");
        if (!new MirrorSettings(terms, report).Protect(topics.ToArray(static topic => topic.Name))) return [];
        var (accepted, created) = mirrors.Create(RetentionPauses.Read(terms.Source, topics).Select(topic =>
        {
            AlterMirrorsRequest.TopicData creation =
                MirrorTopics.Creation(
                    MirrorSourceKind.Cluster, terms.Source.Id, topic, topic.Name, terms.Properties.ForCopy(topic.Properties));
            creation.ReplicationFactor = mirrors.ReplicationFactor(topic, terms.ReplicationFactor);
            creation.OwnProperties = string.Join(',', terms.Properties.Own);
            if (topic.PausedMs > 0) creation.RestorePointMs = Math.Max(0, report.WallClockMs - topic.PausedMs);
            creation.Detail = isJoining ? new MirrorStatus { IsJoining = true }.ToDetail() : null;
            return creation;
        }));
        _refused.ExceptWith(accepted);
        return created;
    }

    /// <summary>A later command without the same --config must not shorten the retention, and so delete what only the copy has.</summary>
    private void NoteOwnProperties(MirroredTopic[] topics) => mirrors.Alter(
        MirrorOperation.Update,
        from mirror in topics
        let own = string.Join(',', mirror.PropertiesUnder(terms).Own)
        where own != mirror.Note.OwnProperties
        select new AlterMirrorsRequest.TopicData { Name = mirror.Note.Name, TopicId = mirror.Note.TopicId, OwnProperties = own });

    private void SynchronizeProperties(MirroredTopic[] topics)
    {
        Dictionary<string, DescribedProperties> ours =
            terms.Destination.Settings.Describe(ConfigResourceType.Topic, topics.Select(static mirror => mirror.Note.Name));
        CopyingTopics copying = new(terms.Destination, report);
        foreach (MirroredTopic mirror in topics)
        {
            string name = mirror.Note.Name;
            mirror.PropertiesProblem = report.Attempt(() =>
            {
                if (ours[name].Problem is { } problem) throw new CommandFailure(problem);
                Dictionary<string, string?> changes =
                    mirror.PropertiesUnder(terms).Changes(mirror.Source!.Properties, ours[name].Properties);
                if (changes.Count == 0 || !copying.Has(mirror.Note)) return;
                terms.Properties.Report(mirror.Source, report);
                bool hasOtherPolicy = changes.ContainsKey("cleanup.policy");
                if (hasOtherPolicy && !TopicProperties.IsCompacted(mirror.Source.Properties)) NoteCompaction(mirror);
                report.Change(
                    $"{string.Join(", ", changes.Keys)} of {name}", "change",
                    () => terms.Destination.Settings.Alter(ConfigResourceType.Topic, name, changes));
            });
        }
    }

    /// <summary>The copy may have compacted records that the source keeps for good. That is noted first, so it survives a kill.</summary>
    private void NoteCompaction(MirroredTopic mirror)
    {
        MirrorData note = mirror.Note;
        MirrorStatus status = MirrorStatus.Parse(note);
        if (status.WasCompacted) return;
        note.Detail = (status with { WasCompacted = true }).ToDetail();
        mirrors.Alter(MirrorOperation.Update, [new() { Name = note.Name, TopicId = note.TopicId, Detail = note.Detail }]);
    }

    private void SynchronizePartitions(MirroredTopic[] topics)
    {
        var grown = mirrors.Alter(
            MirrorOperation.AddPartitions,
            from mirror in topics
            where mirror.Source!.Partitions.Count > mirror.Note.PartitionCount
            select new AlterMirrorsRequest.TopicData
            {
                Name = mirror.Note.Name,
                TopicId = mirror.Note.TopicId,
                PartitionCount = mirror.Source!.Partitions.Count,
            });
        if (report.IsDryRun) return;
        List<PartitionCopy> added = [];
        foreach (MirroredTopic mirror in topics)
        {
            MirrorData note = mirror.Note;
            PointTopic source = mirror.Source!;
            CopyRules rules = new() { IsForCluster = true, FollowsStart = mirror.PropertiesUnder(terms).FollowsStart };
            if (mirror.Copies is [var first, ..] && first.Rules != rules)
            {
                mirror.Copies.ForEach(static copy => copy.IsRemoved = true);
                mirror.Copies.Clear();
            }

            mirror.Copies.ForEach(copy => copy.Topic = source);
            int count = Math.Min(source.Partitions.Count, grown.GetValueOrDefault(note.Name)?.PartitionCount ?? note.PartitionCount);
            while (mirror.Copies.Count < count)
            {
                added.Add(new(source, mirror.Copies.Count, rules)
                {
                    Target = (note.Name, note.TopicId),
                    CompleteAtMs = Math.Max(note.CreatedAtMs, note.CompleteAtMs),

                    // An application that purges what it has processed needs those records here until a cut has its results.
                    StartMax = 0,
                });
                mirror.Copies.Add(added[^1]);
            }

            foreach (PartitionCopy copy in mirror.Copies)
            {
                if (source.HasPositions == false) copy.EndMax = CopyRules.NoLimit;
                else if (copy.EndMax == CopyRules.NoLimit) copy.EndMax = 0;
                copy.DefersKeyCheckUntilWallClockMs = note.CompleteAtMs < 0 ? _notesReadAtWallClockMs + FirstCopyLeaseMs : 0;
                copy.ChecksOtherAppends = note.CompleteAtMs < 0 || MirrorStatus.Parse(note).IsJustComplete;
            }
        }

        copier.Add(added);
    }
}
