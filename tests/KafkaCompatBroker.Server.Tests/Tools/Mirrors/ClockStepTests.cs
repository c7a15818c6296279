using Confluent.Kafka;

namespace KafkaCompatBroker.Tools.Tests.Mirrors;

/// <summary>Commands on a machine whose wall clock steps by a minute whenever it is read.</summary>
[Trait("Group", "Slow")]
public sealed class ClockStepTests : MirroredClusters
{
    [Fact]
    public async Task Steps_forward_use_up_no_timeout_of_a_promotion()
    {
        await Old.WriteAsync("orders", "one");
        await MirrorUntilAsync("get-offsets --topic orders", "orders:0:1");

        CommandResult result = await New.RunAsync($"mirror promote {Source()} --timeout 59", new Stepping(minutes: 1));

        Assert.Contains("Promoted", result.Output);
    }

    [Fact]
    public async Task Steps_back_do_not_keep_a_promotion_from_giving_up()
    {
        await Old.WriteAsync("orders", "one");
        await MirrorUntilAsync("get-offsets --topic orders", "orders:0:1");
        using IProducer<string, string> producer = Old.Producer("open");
        producer.BeginTransaction();
        await producer.ProduceAsync("orders", new() { Value = "two" });

        await New.FailsAsync($"mirror promote {Source()} --timeout 1", "within the timeout", new Stepping(minutes: -1));
    }

    [Fact]
    public async Task Steps_forward_use_up_no_timeout_of_a_measurement()
    {
        await Old.WriteAsync("orders", "one");

        CommandResult result = await Old.RunAsync("consumer-perf-test --topic orders --num-records 1 --timeout 59000", new Stepping(1));

        Assert.DoesNotContain("exceeded", result.Output);
    }

    private sealed class Stepping(int minutes) : TimeProvider
    {
        private long _steps;

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMinutes(Interlocked.Increment(ref _steps) * minutes);
    }
}
