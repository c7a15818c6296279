using System.Diagnostics;
using Confluent.Kafka;

namespace KafkaCompatBroker.LoadGenerator.Librdkafka;

/// <summary>Transactions of one record by librdkafka, each producer's first included: what the client's own pauses add.</summary>
internal static class LibraryTransactionLoad
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(60);

    public static LoadResult Run(LoadOptions options)
    {
        var window = new CpuWindow(options);
        Task<List<long>>[] producers = [.. Enumerable.Range(0, options.Connections).Select(index => Task.Factory.StartNew(
            () => Produce(options, index), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))];
        List<long>[] times = Task.WhenAll(producers).Result;
        var latency = new LatencyHistogram();
        foreach (long ticks in times.SelectMany(static own => own)) latency.Record(ticks);

        var result = new LoadResult
        {
            Seconds = options.Seconds,
            Requests = times.Sum(static own => own.Count),
            Latency = latency,
            BrokerCpuMs = window.End().BrokerCpuMs,
        };
        result.Extra["firstMs"] = Stopwatch.GetElapsedTime(0, times.Max(static own => own[0])).TotalMilliseconds;
        result.Extra["worstLaterMs"] =
            Stopwatch.GetElapsedTime(0, times.SelectMany(static own => own.Skip(1)).DefaultIfEmpty().Max()).TotalMilliseconds;
        return result;
    }

    private static List<long> Produce(LoadOptions options, int index)
    {
        var config = new ProducerConfig { BootstrapServers = options.Bootstrap.ToString(), TransactionalId = $"{options.Topic}-{index}" };
        foreach (var property in options.Configs.Select(TopicSetup.Config)) config.Set(property.Name, property.Value);
        using IProducer<Null, byte[]> producer = new ProducerBuilder<Null, byte[]>(config).Build();
        producer.InitTransactions(CallTimeout);

        List<long> times = [];
        var record = new Message<Null, byte[]> { Value = new byte[options.RecordBytes] };
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start).TotalSeconds < options.Seconds;)
        {
            long begun = Stopwatch.GetTimestamp();
            producer.BeginTransaction();
            producer.Produce(options.Topic, record);
            producer.CommitTransaction(CallTimeout);
            times.Add(Stopwatch.GetTimestamp() - begun);
        }

        return times;
    }
}
