namespace KafkaCompatBroker.Tools.Tests.Mirrors;

internal sealed class Later(TimeSpan by) : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + by;
}
