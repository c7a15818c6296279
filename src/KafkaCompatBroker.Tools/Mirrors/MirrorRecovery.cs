using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.Mirrors.Clusters;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>mirror run --recover: the only step that deletes a topic. It deletes only a failed mirror that can be copied again.</summary>
internal sealed class MirrorRecovery(ToolContext context, MirrorRounds rounds, MirrorTerms terms, CopyReport report)
{
    private const int PauseMs = 50;

    public void Run(string topic, bool isForced)
    {
        if (Find(topic) is not { IsStopped: false, SourceKind: (sbyte)MirrorSourceKind.Cluster } note
            || note.SourceClusterId != terms.Source.Id)
        {
            // A command that was killed after the deletion goes on.
            if (terms.Destination.ListTopics().All(existing => existing.Name != topic)) return;
            throw new ToolFailure($"--recover {topic}: that topic is no mirror of this source, so it is not deleted.");
        }

        if (!note.Detail.Contains(MirrorRounds.WayOut, StringComparison.Ordinal))
        {
            report.Say($"{topic} is not deleted, because mirror describe shows no failure of it that needs a new copy.");
            return;
        }

        PointTopic[] listed = Array.FindAll(rounds.Reader.ReadTopics(), source => source.Name == topic);
        if (rounds.Reader.Read(listed, awaitsTransactions: false).Topics is not [var read] || !read.IsComplete())
        {
            throw new ToolFailure(
                $"--recover {topic}: it cannot be read at the source, so the copy may be the only one, and is not deleted.");
        }

        if (!isForced && !report.IsDryRun) Ask(note);
        report.Change($"the copy of {topic}, and copy it again", "delete", () => Delete(note));
    }

    private MirrorData? Find(string topic) => Array.Find(rounds.Mirrors.Describe().Topics, note => note.Name == topic);

    private void Ask(MirrorData note)
    {
        context.Say(
            $"{note.Name}: {note.Detail}\nThe copy may have records that the source has lost. Type the topic's name to delete the copy:");
        using StreamReader input = new(context.Input, leaveOpen: true);
        if (input.ReadLine()?.Trim() != note.Name)
        {
            throw new ToolFailure($"{note.Name} was not deleted. --force deletes it without asking.");
        }
    }

    private void Delete(MirrorData note)
    {
        ClusterAccess cluster = terms.Destination;
        cluster.Needing($"DELETE on the topic {note.Name}", () => cluster.Admin.Call<DeleteTopicsRequest, DeleteTopicsResponse>(
            "deleteTopics",
            new() { Topics = [new() { TopicId = note.TopicId }], TimeoutMs = cluster.Admin.Settings.RequestTimeoutMs },
            static response => response.Responses.Where(static result => result.ErrorCode != ErrorCode.UnknownTopicId)
                .Select(static result => (result.ErrorCode, result.ErrorMessage)).FirstOrDefault()));
        while (Find(note.Name)?.TopicId == note.TopicId) report.Pause(PauseMs);
    }
}
