using Confluent.Kafka;
using KafkaCompatBroker;
using Microsoft.AspNetCore.Mvc.Testing;

public sealed class ProducerTests
{
    [Fact]
    public async Task An_order_is_written_once_although_the_response_is_lost()
    {
        await using var kafka = await KafkaBroker.StartAsync();
        kafka.InjectFault(new() { Api = KafkaApi.Produce, DropResponse = true });
        var config = new ProducerConfig(kafka.GetClientProperties()) { EnableIdempotence = true };
        using var producer = new ProducerBuilder<string, string>(config).Build();

        await producer.ProduceAsync("orders", new() { Key = "17", Value = "placed" });

        Assert.Equal("17", Assert.Single(await kafka.ReadRecordsAsync("orders")).Key);
    }
}

public sealed class ShopTests
{
    [Fact]
    public async Task An_order_is_billed()
    {
        await using var kafka = await KafkaBroker.StartAsync(new() { Topics = { new() { Name = "orders" } } });
        await using var shop = new WebApplicationFactory<Program>()
            .WithWebHostBuilder(host => host.UseSetting("ConnectionStrings:kafka", kafka.BootstrapServers));

        await shop.CreateClient().PostAsync("/orders/17", null);

        await kafka.WaitUntilConsumedAsync("billing", "orders");
        Assert.Equal("17", Assert.Single(await kafka.ReadRecordsAsync("invoices")).Key);
    }
}

public sealed class KafkaFixture : IAsyncLifetime
{
    public KafkaBroker Kafka { get; private set; } = null!;

    public async Task InitializeAsync() => Kafka = await KafkaBroker.StartAsync();

    public async Task DisposeAsync() => await Kafka.DisposeAsync();
}

public sealed class SharedBrokerTests(KafkaFixture fixture) : IClassFixture<KafkaFixture>
{
    [Fact]
    public async Task The_tests_of_a_class_share_a_broker()
    {
        var config = new ProducerConfig { BootstrapServers = fixture.Kafka.BootstrapServers };
        using var producer = new ProducerBuilder<string, string>(config).Build();

        producer.Produce("shared", new() { Key = "17", Value = "placed" });

        Assert.Equal("placed", (await fixture.Kafka.WaitForRecordsAsync("shared", count: 1))[0].Value);
    }
}

public sealed class SecurityTests
{
    [Fact]
    public async Task A_user_writes_over_tls()
    {
        await using var broker = await KafkaBroker.StartAsync(new KafkaBrokerOptions
        {
            Tls = true,
            Users = { ["alice"] = "secret" },
            Acls = { new() { Principal = "User:alice", Operation = KafkaAclOperation.Write, Topic = "orders" } },
            Topics = { new() { Name = "orders" } },
        });
        var config = new ProducerConfig(broker.GetClientProperties("alice"));
        using var producer = new ProducerBuilder<string, string>(config).Build();

        Assert.Equal(0, (await producer.ProduceAsync("orders", new() { Key = "17", Value = "placed" })).Offset.Value);
    }
}
