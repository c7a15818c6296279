using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Tests;

public sealed class KafkaBrokerTests
{
    [Fact]
    public async Task One_line_starts_a_broker_for_any_client()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync();

        await Client.ProduceAsync(broker.BootstrapServers, "made-on-first-use", "a", "b");

        Assert.Equal("ab", Client.Consume(broker.BootstrapServers, "made-on-first-use", 2));
    }

    [Fact]
    public async Task Brokers_run_side_by_side_and_leave_nothing_behind()
    {
        KafkaBroker[] brokers = await Task.WhenAll(Enumerable.Range(0, 24).Select(_ => KafkaBroker.StartAsync()));

        await Task.WhenAll(brokers.Select(broker => broker.CreateTopicAsync(new KafkaTopic { Name = "same-name" })));
        Assert.Equal(brokers.Length, brokers.Select(broker => broker.BootstrapServers).Distinct().Count());
        Assert.All(brokers, broker => Assert.True(Directory.Exists(broker.DataDirectory)));

        await Task.WhenAll(brokers.Select(broker => broker.DisposeAsync().AsTask()));
        Assert.All(brokers, broker => Assert.False(Directory.Exists(broker.DataDirectory)));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_killed_broker_comes_back_where_it_was_with_what_it_had()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync(new KafkaBrokerOptions { Topics = { new() { Name = "t" } } });
        string address = broker.BootstrapServers;
        await Client.ProduceAsync(address, "t", "kept");

        await broker.KillAsync();
        Assert.False(broker.IsRunning);
        await broker.RestartAsync();

        Assert.True(broker.IsRunning);
        Assert.Equal("kept", Client.Consume(address, "t", 1));
    }

    [Fact]
    public async Task Data_stays_in_a_directory_that_was_named()
    {
        string directory = Directory.CreateTempSubdirectory("named-").FullName;
        KafkaBrokerOptions options = new() { DataDirectory = directory, Topics = { new() { Name = "t", Partitions = 2 } } };
        string cluster;
        await using (KafkaBroker first = await KafkaBroker.StartAsync(options))
        {
            cluster = first.ClusterId;
            await Client.ProduceAsync(first.BootstrapServers, "t", "kept");
        }

        await using (KafkaBroker second = await KafkaBroker.StartAsync(options))
        {
            Assert.Equal(cluster, second.ClusterId);
            Assert.Equal("kept", Client.Consume(second.BootstrapServers, "t", 1));
            KafkaBrokerException refusal = await Assert.ThrowsAsync<KafkaBrokerException>(() => second.CreateTopicAsync(options.Topics[0]));
            Assert.Contains("already exists", refusal.Message, StringComparison.Ordinal);
        }

        Directory.Delete(directory, recursive: true);
    }

    [Fact]
    public async Task A_refused_property_is_named()
    {
        KafkaBrokerException refusal = await Assert.ThrowsAsync<KafkaBrokerException>(
            () => KafkaBroker.StartAsync(new KafkaBrokerOptions { Properties = { ["num.partitions"] = "many" } }));

        Assert.Contains("num.partitions", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Listeners_have_an_address_each_and_logs_go_where_the_owner_wants()
    {
        using Lines lines = new();
        using ILoggerFactory loggers = LoggerFactory.Create(builder => builder.AddProvider(lines));
        await using KafkaBroker broker = await KafkaBroker.StartAsync(new KafkaBrokerOptions
        {
            Listeners = "INSIDE://127.0.0.1:0,OUTSIDE://127.0.0.1:0",
            Properties =
            {
                ["listener.security.protocol.map"] = "INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT",
                ["inter.broker.listener.name"] = "INSIDE",
            },
            LoggerFactory = loggers,
        });

        Assert.Equal(broker.BootstrapServers, broker.AddressOf("INSIDE"));
        await Client.ProduceAsync(broker.AddressOf("OUTSIDE"), "t", "a");
        Assert.NotEmpty(lines.Written);
    }

    private sealed class Lines : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> Written { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Written.Enqueue(formatter(state, exception));

        public void Dispose()
        {
        }
    }
}
