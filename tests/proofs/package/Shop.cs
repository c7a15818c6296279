// The application under test. It writes orders to a topic, and a background service turns each order into an invoice.
using Confluent.Kafka;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddSingleton(_ => new ProducerBuilder<string, string>(
    new ProducerConfig { BootstrapServers = builder.Configuration.GetConnectionString("kafka") }).Build());
builder.Services.AddHostedService<Billing>();
WebApplication app = builder.Build();
app.MapPost("/orders/{id}", async (string id, IProducer<string, string> producer) =>
    (await producer.ProduceAsync("orders", new() { Key = id, Value = "placed" })).Offset.Value);
app.MapPost("/schema", async (IConfiguration configuration) =>
{
    using HttpClient registry = new() { BaseAddress = new(configuration.GetConnectionString("schemas")!) };
    using HttpResponseMessage response = await registry.PostAsJsonAsync("subjects/orders-value/versions", new { schema = "\"string\"" });
    return await response.Content.ReadAsStringAsync();
});
app.Run();

internal sealed class Billing(IConfiguration configuration, IProducer<string, string> producer) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(new ConsumerConfig
        {
            BootstrapServers = configuration.GetConnectionString("kafka"),
            GroupId = "billing",
            AutoOffsetReset = AutoOffsetReset.Earliest,
        }).Build();
        consumer.Subscribe("orders");
        while (true)
        {
            ConsumeResult<string, string> order = consumer.Consume(stoppingToken);
            await producer.ProduceAsync("invoices", new() { Key = order.Message.Key, Value = "billed" }, stoppingToken);
            consumer.Commit(order);
        }
    }
}
