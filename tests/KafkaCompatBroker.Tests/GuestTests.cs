using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Tests;

/// <summary>The broker takes nothing from the process that it runs in, and leaves nothing in it.</summary>
[Collection(nameof(WholeProcess))]
public sealed class GuestTests
{
    [Theory]
    [InlineData("sv-SE")]
    [InlineData("tr-TR")]
    public async Task The_culture_of_the_host_reaches_no_schema_message_or_log_line(string culture)
    {
        CultureInfo.DefaultThreadCurrentCulture = CultureInfo.CurrentCulture = new(culture);
        try
        {
            Lines lines = new();
            using ILoggerFactory loggers = LoggerFactory.Create(logging => logging.AddProvider(lines));
            await using KafkaBroker broker = await KafkaBroker.StartAsync(
                new() { EnableSchemaRegistry = true, LoggerFactory = loggers, Listeners = "plaintext://127.0.0.1:0" });
            using HttpClient http = new() { BaseAddress = new(broker.SchemaRegistryUrl) };
            const string Schema = "syntax = \"proto3\"; enum State { NEW = 0; LOST = -1; } message Item { State id = 1; }";
            using HttpResponseMessage added =
                await http.PostAsJsonAsync("subjects/a/versions", new { schemaType = "PROTOBUF", schema = Schema });
            var refusal = await Assert.ThrowsAsync<KafkaBrokerException>(
                () => broker.CreateTopicAsync(new() { Name = "t", Properties = { ["retention.ms"] = "-7" } }));
            await broker.ProduceAsync("items", [new() { Value = "v" }]);
            await broker.RestartAsync();

            Assert.Contains("LOST = -1", await http.GetStringAsync("subjects/a/versions/1/schema"), StringComparison.Ordinal);
            Assert.Contains("at least -1", refusal.Message, StringComparison.Ordinal);
            Assert.All(lines.Written, static line => Assert.True(line.All(char.IsAscii), line));
            Assert.Equal(culture, CultureInfo.CurrentCulture.Name);
        }
        finally
        {
            CultureInfo.DefaultThreadCurrentCulture = null;
        }
    }

    [Fact]
    public async Task A_logger_that_throws_costs_only_its_lines()
    {
        using ILoggerFactory loggers = LoggerFactory.Create(static logging => logging.AddProvider(new Lines { Throws = true }));
        await using KafkaBroker broker = await KafkaBroker.StartAsync(new() { LoggerFactory = loggers, Properties = { ["unknown"] = "" } });

        await broker.ProduceAsync("t", null, "a");
        await broker.RestartAsync();

        Assert.Equal("a", await broker.ValuesAsync());
    }

    [Fact]
    public async Task Only_a_broker_without_a_logger_warns_of_a_mistyped_property_on_standard_error()
    {
        static async Task StartAsync(ILoggerFactory? loggers)
        {
            KafkaBrokerOptions options = new() { LoggerFactory = loggers, Properties = { ["num.partition"] = "2" } };
            await using KafkaBroker broker = await KafkaBroker.StartAsync(options);
        }

        TextWriter original = Console.Error;
        using StringWriter errors = new();
        Console.SetError(errors);
        try
        {
            await StartAsync(NullLoggerFactory.Instance);
            await StartAsync(loggers: null);
            errors.Close();
            await StartAsync(loggers: null);
        }
        finally
        {
            Console.SetError(original);
        }

        Assert.Equal(
            "KafkaCompatBroker: Unknown property 'num.partition'; did you mean 'num.partitions'? It is ignored.", $"{errors}".TrimEnd());
    }

    [Fact]
    public async Task No_task_ends_unobserved_when_nodes_are_paused_killed_and_disposed()
    {
        CollectGarbage();
        ConcurrentQueue<Exception> unobserved = [];
        TaskScheduler.UnobservedTaskException += Note;
        try
        {
            await using (KafkaCluster cluster = await KafkaCluster.StartAsync(3, Clients.WithTopic(partitions: 3)))
            {
                await Client.ProduceAsync(cluster.BootstrapServers, "t", "a");
                await cluster.Brokers[0].KillAsync();
                Assert.Equal("a", Client.Consume(cluster.BootstrapServers, "t", 1));
                await cluster.Brokers[0].RestartAsync();
                cluster.Brokers[1].Pause();
                cluster.Brokers[2].Disconnect();
            }

            CollectGarbage();
        }
        finally
        {
            TaskScheduler.UnobservedTaskException -= Note;
        }

        Assert.True(unobserved.IsEmpty, string.Join('\n', unobserved));

        void Note(object? sender, UnobservedTaskExceptionEventArgs failure) => unobserved.Enqueue(failure.Exception);
    }

    [Fact]
    public async Task A_stopped_broker_refuses_connections_and_keeps_its_port()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync();
        var address = IPEndPoint.Parse(broker.BootstrapServers);
        await broker.KillAsync();

        using TcpClient client = new();
        Assert.Equal(SocketError.ConnectionRefused, Assert.Throws<SocketException>(() => client.Connect(address)).SocketErrorCode);
        for (int binds = OperatingSystem.IsMacOS() ? 0 : 40_000; binds > 0; binds--)
        {
            using Socket other = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            other.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            Assert.NotEqual(address, other.LocalEndPoint);
        }

        await broker.RestartAsync();
        Assert.Equal(address, IPEndPoint.Parse(broker.BootstrapServers));
    }

    [Fact]
    public async Task A_disposed_broker_does_not_restart()
    {
        KafkaBroker broker = await KafkaBroker.StartAsync();
        Task restarting = broker.RestartAsync();

        await broker.DisposeAsync();

        await restarting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => broker.RestartAsync());
        Assert.False(broker.IsRunning);
        Assert.False(Directory.Exists(broker.DataDirectory));
    }

    [Fact]
    public async Task Overlapping_restarts_kills_and_disposals_take_effect_in_their_order()
    {
        KafkaBroker broker = await KafkaBroker.StartAsync();
        await Task.WhenAll(broker.RestartAsync(), broker.RestartAsync());
        Assert.True(broker.IsRunning);

        await Task.WhenAny(Task.WhenAll(broker.RestartAsync(), broker.KillAsync()));
        Assert.False(broker.IsRunning);

        await broker.RestartAsync();
        ValueTask first = broker.DisposeAsync();
        await broker.DisposeAsync();
        Assert.False(Directory.Exists(broker.DataDirectory));
        await first;
        await Assert.ThrowsAsync<ObjectDisposedException>(() => broker.CreateTopicAsync(new() { Name = "t" }));
    }

    [Fact]
    public async Task A_meter_listener_that_throws_costs_only_its_measurements()
    {
        using MeterListener listener = new() { InstrumentPublished = static (instrument, own) => own.EnableMeasurementEvents(instrument) };
        listener.SetMeasurementEventCallback<long>(static (instrument, _, _, _) =>
        {
            if (instrument.Meter.Name == "KafkaCompatBroker") throw new InvalidOperationException("The test is over.");
        });
        listener.Start();
        await using KafkaBroker broker = await KafkaBroker.StartAsync();

        await Client.ProduceAsync(broker.BootstrapServers, "t", "a");

        Assert.Equal("a", await broker.ValuesAsync());
    }

    private static void CollectGarbage()
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
    }

    private sealed class Lines : ILoggerProvider, ILogger
    {
        public bool Throws { get; init; }

        public ConcurrentQueue<string> Written { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Written.Enqueue(Throws ? throw new InvalidOperationException("The test is over.") : formatter(state, exception));

        public void Dispose()
        {
        }
    }
}
