namespace KafkaCompatBroker.LoadGenerator.Librdkafka;

/// <summary>librdkafka consumers that read a filled partition from its start, again and again, as fast as they can.</summary>
internal static class CatchUpLoad
{
    public static LoadResult Run(LoadOptions options)
    {
        using var client = new WireClient(options.Bootstrap);
        var consumers = new ConsumerSet(options, TailLoad.EndOffset(client, options));
        consumers.WaitUntilEachHas(1);
        Thread.Sleep(TimeSpan.FromSeconds(options.WarmupSeconds));

        var window = new CpuWindow(options);
        long before = consumers.Records;
        Thread.Sleep(TimeSpan.FromSeconds(options.Seconds));
        long records = consumers.Records - before;
        (double seconds, double? brokerCpuMs, double clientCpuMs) = window.End();

        consumers.Finish();
        return new LoadResult
        {
            Seconds = seconds,
            Requests = records,
            Records = records,
            Bytes = records * options.RecordBytes,
            BrokerCpuMs = brokerCpuMs,
            ClientCpuMs = clientCpuMs,
        };
    }
}
