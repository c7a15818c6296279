namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>Every check that the suite makes with its own requests.</summary>
internal static class Catalog
{
    public static IReadOnlyList<Check> Checks { get; } =
    [
        .. RecordScenarios.Checks, .. TopicScenarios.Checks, .. ClusterScenarios.Checks, .. ClassicGroupScenarios.Checks,
        .. OffsetScenarios.Checks, .. ConsumerGroupScenarios.Checks, .. TransactionScenarios.Checks, .. ShareScenarios.Checks,
        .. ShareStateScenarios.Checks, .. StreamsScenarios.Checks, .. AuthenticationScenarios.Checks, .. AccessScenarios.Checks,
        .. QuorumScenarios.Checks, .. SecondBrokerScenarios.Checks,
    ];
}
