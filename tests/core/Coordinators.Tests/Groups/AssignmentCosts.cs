using KafkaCompatBroker.Coordinators.Groups.Streams;
using Member = KafkaCompatBroker.Coordinators.Tests.Groups.RebalanceHistory.Member;

namespace KafkaCompatBroker.Coordinators.Tests.Groups;

/// <summary>What is uneven in assignments, and what moves between them. Less is better.</summary>
internal static class AssignmentCosts
{
    public const string MostOfEachTopic = "the most of each topic that a member has";

    public static Dictionary<string, int> Of(IEnumerable<RebalanceHistory> histories) => histories
        .SelectMany(history => history.Steps.Prepend([]).Zip(history.Steps, (before, after) => OfStep(history, before, after)))
        .SelectMany(costs => costs).AggregateBy(cost => cost.Name, 0, (sum, cost) => sum + cost.Count).ToDictionary();

    private static IEnumerable<(string Name, int Count)> OfStep(RebalanceHistory history, Member[] before, Member[] after)
    {
        yield return ("the most that a member has", after.Max(member => member.Active.Length));
        yield return ("idle members", after.Count(member => member.Active.Length == 0));
        yield return (MostOfEachTopic, history.Sizes.Keys.Sum(
            topic => after.Max(member => member.Active.Count(task => task.Subtopology == topic))));
        yield return ("new for their member", after.Sum(member =>
            member.Active.Except(before.Where(earlier => earlier.Id == member.Id).SelectMany(earlier => earlier.Active)).Count()));
        if (history.Kind != "sticky") yield break;

        yield return ("the most that a member has, with standby tasks", after.Max(member => member.All.Length));
        yield return ("the most active tasks with state that a member has", after.Max(member => member.Active.Count(HasState)));
        yield return ("active tasks whose process lacks their state", after.Sum(member => ToRestore(member, member.Active)));
        yield return ("tasks whose process lacks their state", after.Sum(member => ToRestore(member, member.All)));

        int ToRestore(Member member, AssignedTask[] tasks) =>
            tasks.Except(before.Where(earlier => earlier.Process == member.Process).SelectMany(earlier => earlier.All)).Count(HasState);
    }

    private static bool HasState(AssignedTask task) => char.IsUpper(task.Subtopology[0]);
}
