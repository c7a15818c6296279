using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Comparing;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>mirror verify, and the comparisons of promote. It changes nothing.</summary>
public sealed class MirrorVerification(MirrorTerms terms, PointReader reader, CopyReport report)
{
    // A mirror that runs has applied a later cut by then.
    private const int CatchUpMs = 12_000;

    private readonly MirrorSettings _settings = new(terms, report);

    public MirrorVerification(MirrorTerms terms, CopyReport report)
        : this(terms, new(terms.Source, report, terms.Filter, terms.Pattern) { FindSkipped = all => terms.FindSkipped(all, report) },
            report)
    {
    }

    /// <param name="readsRecords">Whether every record is compared too.</param>
    public void Run(bool readsRecords)
    {
        if (reader.ReadTopics() is []) throw new CommandFailure("The source shows none of the chosen topics, so nothing was compared.");
        AskForOwnGroups();
        Point point = reader.Read(awaitsTransactions: false);
        bool isWhole = Judge(point, readsRecords, CatchUpMs);
        report.Say(
            $"Compared {(readsRecords ? "all records of " : "")}{CopyReport.Count(point.Topics.Count, "topic")} and the offsets of "
            + $"{CopyReport.Count(point.Groups.Count, "group")}. " + (isWhole ? "Nothing is missing." : "The copy is not complete."));
    }

    /// <summary>The one verdict of verify and promote: reports every difference, and returns whether none loses anything.</summary>
    internal bool Judge(Point point, bool readsRecords = false, int settleMs = 1_000) =>
        (FindLosses(point, readsRecords, settleMs) is []) & CompareNotes() & CompareRegistries();

    /// <summary>Makes the next point ask for each group that has offsets in the mirrors, even if the source does not list it.</summary>
    internal void AskForOwnGroups()
    {
        HashSet<string> mirrors = [.. from note in Notes() where !note.IsStopped select note.Name];
        reader.KnownGroups = new GroupReader(terms.Destination, report, terms.Filter).Read([], key => mirrors.Contains(key.Topic)).Groups;
    }

    /// <summary>Reports the differences, and returns those that lose something.</summary>
    internal Difference[] FindLosses(Point point, bool readsRecords = false, int settleMs = 1_000)
    {
        Dictionary<string, MirrorData> notes = Notes().ToDictionary(static note => note.Name);
        ILookup<bool, PointTopic> isCopied = RetentionPauses.Read(terms.Source, point.Topics).ToLookup(
            topic => notes.GetValueOrDefault(topic.Name) is { } note && topic.Continues(note.SourceTopic, note.SourceTopicId));
        Difference[] missing = isCopied[false]
            .ToArray(static topic => new Difference(IsLoss: true, $"{topic.Name}: this cluster has no copy of the source's topic."));
        Difference.Report(missing, report);
        CopiedTopic[] topics = isCopied[true].ToArray(
            topic => new CopiedTopic(topic, notes[topic.Name], terms.Properties.With(notes[topic.Name].OwnProperties)));
        ComparedSource source = new(point, terms.Filter)
        {
            OpenLog = key => offset => terms.Source.Topics.Read(key, offset),
            ReadAgain = () => reader.Read(awaitsTransactions: false),
            Groups = reader.Groups,
            Rights = topics.All(static topic => topic.Note.IsStopped) || ReadAcls() is not { } acls ? null
                : new(acls, new(() => AccessProperties.Read(terms.Source)), ours => _settings.Plan(acls, ours, listsAll: true))
                {
                    IsClosed = new(() => AccessProperties.IsOpen(terms.Source) == false),
                },
            Schemas = terms.Source.Registry is null && reader.Schemas is { } schemas
                ? (schemas, offset => terms.Source.Topics.Read(new(schemas.Name, 0), offset)) : null,
        };
        Comparison comparison = new(source, terms.Destination, report) { ReadsRecords = readsRecords, SettleMs = settleMs };
        return [.. missing, .. comparison.Run(topics)];
    }

    private IEnumerable<MirrorData> Notes() => new MirrorTopics(terms.Destination, report).Describe().Topics.Where(terms.Includes);

    private bool CompareNotes()
    {
        string[] listed = reader.Topics.ToArray(static topic => topic.Name);
        MirrorData[] notes = [.. Notes()];
        string[] unlisted = [.. notes.Where(static note => !note.IsStopped).Select(static note => note.Name).Except(listed)];
        string[] hidden = terms.Source.Topics.FindUndeleted(unlisted);
        foreach (string name in unlisted.Except(hidden)) report.Say($"{name}: {MirrorStatus.Deleted}");
        List<string> errors =
        [
            .. from name in hidden select $"{name} cannot be compared: at the source the user may lack DESCRIBE on it.",
            .. from name in terms.Pattern?.Unmatched([.. listed, .. notes.Select(static note => note.Name)]) ?? []
               select $"The source does not show the topic {name} of --topics.",

            // Only a command that copies finds out that the source no longer continues a copy.
            .. from note in notes
               let status = MirrorStatus.Parse(note)
               where !note.IsStopped && status.NeedsNewCopy
               select $"{note.Name}: {status.Text}",
        ];
        errors.ForEach(report.Problem);
        return errors.Count == 0;
    }

    private bool CompareRegistries() => terms.Source.Registry is not { } theirs || report.Try("The schema ids differ.", () =>
    {
        ISchemaRegistry ours = terms.Destination.Registry
            ?? throw new CommandFailure($"Set {ISchemaRegistry.UrlProperty} in the file of --command-config too.");
        int missing = ours.Import(theirs.ReadAll(), isDryRun: true);
        if (missing > 0) throw new CommandFailure($"The registry here lacks {CopyReport.Count(missing, "schema")}.");
    });

    /// <summary>The right to read ACLs is also the one that lists all groups.</summary>
    private Acl[]? ReadAcls()
    {
        Acl[]? acls = null;
        if (report.Attempt(() => acls = _settings.ReadAcls()) is not { } cause) return acls;
        if (terms.Filter.HasPrincipals) throw new CommandFailure($"The ACLs cannot be compared. {cause}");
        report.Warn($"The source's ACLs are not compared, and it may have groups that the user cannot see. {cause}");
        return null;
    }
}
