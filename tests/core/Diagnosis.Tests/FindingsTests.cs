namespace KafkaCompatBroker.Diagnosis.Tests;

public sealed class FindingsTests
{
    [Fact]
    public void Every_finding_is_listed_for_its_metric_and_its_rank() =>
        Assert.Empty(typeof(Findings).GetFields().Select(static field => field.GetValue(null)).OfType<Finding>().Except(Findings.All));
}
