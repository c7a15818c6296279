using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>mirror run --recover: the only step that deletes a topic. It deletes only a failed mirror that can be copied again.</summary>
public sealed class MirrorRecovery(MirrorRounds rounds, MirrorTerms terms, CopyReport report)
{
    private const int PauseMs = 50;

    /// <param name="confirms">Shows the user a cause, and asks whether the copy may be deleted.</param>
    public void Run(string topic, Func<string, bool> confirms)
    {
        if (Find(topic) is not { IsStopped: false, SourceKind: (sbyte)MirrorSourceKind.Cluster } note
            || note.SourceClusterId != terms.Source.Id)
        {
            // A command that was killed after the deletion goes on.
            if (terms.Destination.Topics.List().All(existing => existing.Name != topic)) return;
            throw new CommandFailure($"--recover {topic}: that topic is no mirror of this source, so it is not deleted.");
        }

        rounds.Reader.ReadTopics();
        Point point = rounds.Reader.Read(each => each.Name == topic, awaitsTransactions: false);
        if (point.Topics is not [var read] || !read.IsComplete())
        {
            throw new CommandFailure(
                $"--recover {topic}: it cannot be read at the source, so the copy may be the only one, and is not deleted.");
        }

        if (report.IsDryRun)
        {
            report.Say($"Would delete the copy of {topic}, and copy it again, if the source does not continue it. "
                + MirrorStatus.Parse(note).Text);
        }
        else if (FindCause(note, point) is not { } cause)
        {
            report.Say($"{topic} is not deleted, because it has no failure that needs a new copy.");
        }
        else
        {
            if (!confirms(cause)) throw new CommandFailure($"{topic} was not deleted. --force deletes it without asking.");
            if (Find(topic) is not { IsStopped: false }) throw new CommandFailure($"{topic} is no longer a mirror, and is not deleted.");
            report.Change($"the copy of {topic}, and copy it again", "delete", () => terms.Destination.Mirrors.DeleteTopic(note));
            while (Find(topic)?.TopicId == note.TopicId) report.Pause(PauseMs);
        }
    }

    /// <summary>Tries to continue the copy, so that it is deleted for what is true now.</summary>
    private string? FindCause(MirrorData note, Point point)
    {
        if (!point.Topics[0].Continues(note.SourceTopic, note.SourceTopicId)) return "The source's topic was deleted and created again.";
        rounds.SynchronizeTopics();

        // Positions are copied only by a whole round.
        if (point.Topics[0].HasPositions == true) rounds.Apply(rounds.ReadPoint());
        rounds.AwaitRecords(point, waitsForAll: true);
        return rounds.Set.Topics.Where(mirror => mirror.Note.TopicId == note.TopicId).SelectMany(static mirror => mirror.Copies)
            .Select(static copy => copy.NeedsNewCopy).FirstOrDefault(static cause => cause is not null)
            ?? new MirrorVerification(terms, rounds.Reader, report).FindLosses(point, readsRecords: true)
                .FirstOrDefault(static loss => loss.NeedsNewCopy)?.Text;
    }

    private MirrorData? Find(string topic) => Array.Find(rounds.Mirrors.Describe().Topics, note => note.Name == topic);
}
