namespace KafkaCompatBroker.Coordinators.Tests.Groups;

/// <summary>Holds each assignor against Kafka's class, whose results tests/recorded/record has recorded.</summary>
public sealed class AssignorComparisonTests
{
    [Theory]
    [InlineData("range")]
    [InlineData("uniform")]
    [InlineData("uniform-mixed")]
    [InlineData("simple")]
    [InlineData("simple-mixed")]
    [InlineData("sticky")]
    public void While_members_come_and_go_it_is_as_even_and_as_sticky_as_Kafkas(string kind)
    {
        using StreamReader lines = new(typeof(AssignorComparisonTests).Assembly.GetManifestResourceStream("Golden.rebalances.txt")!);
        List<RebalanceHistory> ofKafka = RebalanceHistory.Read(lines).FindAll(history => history.Kind == kind);

        Dictionary<string, int> ours = AssignmentCosts.Of(ofKafka.Select(history => history.WithOurAssignor()));

        Assert.NotEmpty(ours);
        Assert.All(AssignmentCosts.Of(ofKafka), cost => Assert.InRange(ours[cost.Key], 0, cost.Value * RatioMax(kind, cost.Key)));
    }

    private static double RatioMax(string kind, string cost) => (kind, cost) switch
    {
        // Where subscriptions differ, Kafka evens out each topic by itself, and we even out the members' totals.
        ("simple-mixed", AssignmentCosts.MostOfEachTopic) => 1.08,

        // Neither uniform assignor tries to spread a topic, so chance decides.
        ("uniform", AssignmentCosts.MostOfEachTopic) => 1.02,

        // Ties are broken in another order.
        _ => 1.01,
    };
}
