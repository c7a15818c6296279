namespace KafkaCompatBroker.Broker.Tests.Observability;

public sealed class RequestTraceTests
{
    [Fact]
    public async Task A_slow_request_gets_a_line_with_its_error_and_its_stages_whatever_other_loggers_hold_back()
    {
        using LineLog log = new();
        await using TestBroker node = await WatchedNode.StartAsync(
            ["log.slow.request.ms=0", "log.levels=org.apache.kafka.controller=warn"], log);
        await node.AppendAsync("missing", Batches.Of("a"));

        Assert.Matches(
            @"on listener PLAINTEXT: UNKNOWN_TOPIC_OR_PARTITION;totalTime:[\d.]+,requestQueueTime:[\d.]+,localTime:[\d.]+,remoteTime:",
            await log.FindAsync("Information Completed request Produce v9 with correlation id"));
        Assert.DoesNotContain(log.Lines, static line => line.Contains("Created topic", StringComparison.Ordinal));
    }
}
