using System.Globalization;
using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Coordinators.Groups.Streams;
using KafkaCompatBroker.Coordinators.Groups.Streams.Assignors;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Tests.Groups;

/// <summary>
/// The assignments of one group, one after the other. In rebalances.txt a line with KIND STANDBYS SIZES is followed by an indented line
/// for each assignment, with ID:TOPICS:ACTIVE:STANDBY for each member. A topic or subtopology is a letter, in upper case if it has state.
/// </summary>
internal sealed record RebalanceHistory(string Kind, int Standbys, Dictionary<string, int> Sizes, List<RebalanceHistory.Member[]> Steps)
{
    public static List<RebalanceHistory> Read(TextReader lines)
    {
        List<RebalanceHistory> histories = [];
        while (lines.ReadLine()?.Split(' ') is [string kind, .. string[] words])
        {
            if (kind.Length > 0)
            {
                Dictionary<string, int> sizes = Tasks(words[1]).ToDictionary(size => size.Subtopology, size => size.Partition);
                histories.Add(new(kind, words[0][0] - '0', sizes, []));
                continue;
            }

            histories[^1].Steps.Add([.. words.Select(word => word.Split(':'))
                .Select(fields => new Member(fields[0], fields[1], Tasks(fields[2]), Tasks(fields[3])))]);
        }

        return histories;
    }

    /// <summary>The same members, with what our assignor makes of its own last assignment.</summary>
    public RebalanceHistory WithOurAssignor()
    {
        List<Member[]> steps = [];
        foreach (Member[] step in Steps)
        {
            Member[] before = [.. step.Select(member =>
                steps.LastOrDefault([]).FirstOrDefault(earlier => earlier.Id == member.Id, member with { Active = [], Standby = [] }))];
            steps.Add(Kind == "sticky" ? AssignTasks(before) : AssignPartitions(before));
        }

        return this with { Steps = steps };
    }

    private static AssignedTask[] Tasks(string text) => [.. text.Split(',', StringSplitOptions.RemoveEmptyEntries)
        .Select(task => new AssignedTask(task[..1], int.Parse(task[1..], CultureInfo.InvariantCulture)))];

    private static Uuid IdOf(char topic) => new(1, topic);

    private Member[] AssignTasks(Member[] members)
    {
        IReadOnlyDictionary<string, StreamsTasks> result = new StickyTaskAssignor().Assign(new(
            [.. members.Select(member => new StreamsAssignorMember(
                member.Id, member.Process, ClientTags.None, new(TaskSet.Of(member.Active), TaskSet.Of(member.Standby), TaskSet.None),
                TaskOffsets.None))],
            Sizes.ToDictionary(
                size => size.Key, size => new ResolvedSubtopology(size.Value, char.IsUpper(size.Key[0]), new Dictionary<string, int>())),
            Standbys, []));
        return [.. members.Select(member =>
            member with { Active = [.. result[member.Id].Active.All], Standby = [.. result[member.Id].Standby.All] })];
    }

    private Member[] AssignPartitions(Member[] members)
    {
        Dictionary<Uuid, string> names = Sizes.Keys.ToDictionary(name => IdOf(name[0]));
        AssignorGroup group = new(
            [.. members.Select(member => new AssignorMember(
                member.Id, null, member.Topics.Select(IdOf).ToHashSet(),
                PartitionsByTopic.Of(member.Active.Select(task => (IdOf(task.Subtopology[0]), task.Partition)))))],
            topic => Sizes[names[topic]]);
        IReadOnlyDictionary<string, PartitionsByTopic> result = Kind.Split('-')[0] switch
        {
            "range" => new RangeAssignor().Assign(group),
            "uniform" => new UniformAssignor().Assign(group),
            _ => new SimpleAssignor().Assign(new(group.Members, topic => [.. Enumerable.Range(0, group.PartitionCount(topic))])),
        };
        return [.. members.Select(member => member with
        {
            Active = [.. result[member.Id].Topics.SelectMany(
                topic => topic.Partitions.Select(partition => new AssignedTask(names[topic.Topic], partition)))],
        })];
    }

    internal sealed record Member(string Id, string Topics, AssignedTask[] Active, AssignedTask[] Standby)
    {
        public string Process => Id[..1];

        public AssignedTask[] All => [.. Active, .. Standby];
    }
}
