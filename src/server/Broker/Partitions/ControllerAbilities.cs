namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>What the active controller is known to do. One of Apache Kafka or of an earlier release does less.</summary>
/// <param name="AcceptsReports">Whether it accepts ReportReplicas.</param>
/// <param name="MovesPastNumbers">Whether it moves past the numbers of <see cref="NumbersAhead"/>.</param>
public sealed record ControllerAbilities(Func<bool> AcceptsReports, Func<bool> MovesPastNumbers)
{
    /// <summary>Those of a controller of this release.</summary>
    public static ControllerAbilities All { get; } = new(static () => true, static () => true);
}
