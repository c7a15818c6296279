// Compiled into the projects of the examples, for xunit or for NUnit: their host is not as kind as that of the broker's own tests.
using System.Globalization;
using System.Net.Http.Json;
using Confluent.Kafka;
using KafkaCompatBroker;
#if NUNIT
using FactAttribute = NUnit.Framework.TestAttribute;
#endif

public sealed class CultureTests
{
    [Fact]
    public async Task A_negative_number_in_a_schema_is_served_in_ascii()
    {
        Check.Equal("sv-SE", CultureInfo.CurrentCulture.Name);
        Check.Equal("\u22121", $"{-1}");
        await using var kafka = await KafkaBroker.StartAsync(new() { EnableSchemaRegistry = true });
        using HttpClient http = new() { BaseAddress = new(kafka.SchemaRegistryUrl) };
        const string Schema = """syntax = "proto3"; enum State { NEW = 0; LOST = -1; } message Order { State state = 1; }""";

        await http.PostAsJsonAsync("subjects/orders-value/versions", new { schemaType = "PROTOBUF", schema = Schema });

        string served = await http.GetStringAsync("subjects/orders-value/versions/1/schema");
        Check.Equal("LOST = -1;", served.Split('\n').Single(line => line.Contains("LOST")).Trim());
    }
}

/// <summary>The steps of the examples, by the calls of Confluent.Kafka that need no thread of the pool themselves.</summary>
public sealed class BlockedPoolTests
{
    // The pool adds about two threads a second, so these last far longer than the test.
    private const int BlockingWorkItems = 1000;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task An_order_is_written_once_and_consumed_in_a_group()
    {
        await using var kafka = await KafkaBroker.StartAsync();
        kafka.InjectFault(new() { Api = KafkaApi.Produce, DropResponse = true });
        ManualResetEventSlim isOver = new();
        bool hasPoolRun = false;
        for (int i = 0; i < BlockingWorkItems; i++) ThreadPool.QueueUserWorkItem(_ => isOver.Wait());
        ThreadPool.QueueUserWorkItem(_ => Volatile.Write(ref hasPoolRun, true));
        try
        {
            Produce(kafka);
            Consume(kafka);
            Check.Equal(false, Volatile.Read(ref hasPoolRun));
        }
        finally
        {
            isOver.Set();
        }

        await kafka.WaitUntilConsumedAsync("billing", "orders");
        Check.Equal(1, (await kafka.ReadRecordsAsync("orders")).Count);
    }

    private static void Produce(KafkaBroker kafka)
    {
        var config = new ProducerConfig(kafka.GetClientProperties()) { EnableIdempotence = true };
        using var producer = new ProducerBuilder<string, string>(config).Build();
        producer.Produce("orders", new() { Key = "17", Value = "placed" });
        Check.Equal(0, producer.Flush(Limit));
    }

    private static void Consume(KafkaBroker kafka)
    {
        var config = new ConsumerConfig(kafka.GetClientProperties()) { GroupId = "billing", AutoOffsetReset = AutoOffsetReset.Earliest };
        using var consumer = new ConsumerBuilder<string, string>(config).Build();
        consumer.Subscribe("orders");
        Check.Equal("placed", consumer.Consume(Limit)?.Message.Value);
        consumer.Commit();
    }
}

internal static class Check
{
#if NUNIT
    public static void Equal<T>(T expected, T actual) => Assert.That(actual, Is.EqualTo(expected));
#else
    public static void Equal<T>(T expected, T actual) => Assert.Equal(expected, actual);
#endif
}
