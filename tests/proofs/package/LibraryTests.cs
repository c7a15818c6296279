using Confluent.Kafka;
using KafkaCompatBroker;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using Streamiz.Kafka.Net;
using Streamiz.Kafka.Net.SerDes;
using Streamiz.Kafka.Net.Table;
using Wolverine;
using Wolverine.Kafka;

/// <summary>Libraries that .NET applications use with Kafka, unchanged, each with a broker of its own.</summary>
public sealed class LibraryTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Streamiz_counts_words_exactly_once()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync(
            new KafkaBrokerOptions { Topics = { new() { Name = "words", Partitions = 2 }, new() { Name = "counts" } } });
        await ProduceAsync(broker, "words", "to", "be", "to");
        StreamBuilder builder = new();
        builder.Stream<string, string>("words").GroupBy((_, word, _) => word).Count(InMemory.As<string, long>("seen"))
            .ToStream().MapValues((word, count, _) => $"{word}={count}").To("counts");
        using KafkaStream stream = new(builder.Build(), new StreamConfig<StringSerDes, StringSerDes>
        {
            ApplicationId = "counter",
            BootstrapServers = broker.BootstrapServers,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            Guarantee = ProcessingGuarantee.EXACTLY_ONCE,
            StateDir = Path.Combine(broker.DataDirectory, "state"),
            Logger = NullLoggerFactory.Instance,
        });

        await stream.StartAsync();

        using var consumer = new ConsumerBuilder<string, string>(
            new ConsumerConfig { BootstrapServers = broker.BootstrapServers, GroupId = "reader" }).Build();
        consumer.Assign(new TopicPartitionOffset("counts", 0, 0));
        Assert.Equal("be=1 to=1 to=2", string.Join(' ', Enumerable.Range(0, 3).Select(_ => consumer.Consume(Limit).Message.Value).Order()));
    }

    [Fact]
    public async Task Wolverine_makes_its_topic_and_handles_what_goes_through_it()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync();
        TaskCompletionSource<Envelope> handled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using IHost host = await Host.CreateDefaultBuilder().ConfigureLogging(logging => logging.SetMinimumLevel(LogLevel.Warning))
            .UseWolverine(options =>
            {
                options.UseRuntimeCompilation();
                options.Services.AddSingleton(handled);
                options.Discovery.IncludeType(typeof(OrderHandler));
                options.UseKafka(broker.BootstrapServers).AutoProvision()
                    .ConfigureConsumers(consumer => consumer.AutoOffsetReset = AutoOffsetReset.Earliest);
                options.PublishMessage<Order>().ToKafkaTopic("orders");
                options.ListenToKafkaTopic("orders");
            }).StartAsync();

        await host.MessageBus().PublishAsync(new Order(7));

        Envelope envelope = await handled.Task.WaitAsync(Limit);
        Assert.Equal(new Order(7), envelope.Message);
        Assert.Equal("kafka", envelope.Destination?.Scheme);
        await host.StopAsync();
    }

    [Fact]
    public async Task OpenTelemetry_reads_the_broker_of_a_host()
    {
        List<Metric> metrics = [];
        using MeterProvider meters = Sdk.CreateMeterProviderBuilder().AddMeter("KafkaCompatBroker").AddInMemoryExporter(metrics).Build();
        using IHost host = await new HostBuilder().ConfigureServices(services => services.AddKafkaBroker()).StartAsync();
        await ProduceAsync(host.Services.GetRequiredService<KafkaBroker>(), "t", "a", "b");

        meters.ForceFlush();

        double records = 0;
        foreach (MetricPoint point in Assert.Single(metrics, metric => metric.Name == "kafka.message.count").GetMetricPoints())
        {
            records += point.GetSumDouble();
        }

        Assert.Equal(2, records);
        await host.StopAsync();
    }

    private static async Task ProduceAsync(KafkaBroker broker, string topic, params string[] values)
    {
        using var producer = new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = broker.BootstrapServers }).Build();
        foreach (string value in values) await producer.ProduceAsync(topic, new() { Key = "key", Value = value });
    }
}

public sealed record Order(int Number);

public static class OrderHandler
{
    public static void Handle(Order order, Envelope envelope, TaskCompletionSource<Envelope> handled) => handled.TrySetResult(envelope);
}
