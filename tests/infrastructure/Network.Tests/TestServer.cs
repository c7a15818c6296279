using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using KafkaCompatBroker.Network.Responses;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Network.Tests;

/// <summary>A network server on a free port of the loopback interface, whose handler is the test's.</summary>
internal sealed class TestServer : IAsyncDisposable
{
    private static readonly AsyncLocal<bool> IsPortable = new();

    private readonly Meter _meter = new("test");

    public TestServer(
        Func<Connection, ReadOnlyMemory<byte>, bool> onFrame,
        NetworkOptions? options = null,
        TimeProvider? time = null,
        ListenerOptions? listener = null)
    {
        Handler = new TestHandler(onFrame);
        options = (options ?? new NetworkOptions()) with { UsesPortableTransport = IsPortable.Value };
        Network = new NetworkServer(options, time ?? TimeProvider.System, _meter, Log);
        Listener = Network.Bind(listener ?? new ListenerOptions { Name = "TEST", Host = "127.0.0.1", Port = 0 }, Handler);
        Listener.Start();
    }

    public TestHandler Handler { get; }

    public NetworkServer Network { get; }

    public TcpListenerLoop Listener { get; }

    public RecordingLog Log { get; } = new();

    /// <summary>Applies to the servers of the test whose constructor calls it.</summary>
    public static void UsePortableTransport() => IsPortable.Value = true;

    /// <summary>Echoes each frame as its response.</summary>
    public static bool Echo(Connection connection, ReadOnlyMemory<byte> frame)
    {
        connection.OpenSlot().Complete(new ResponseFrame(frame.ToArray()));
        return true;
    }

    /// <summary>A server that sends no response by itself: the test completes the opened response slots.</summary>
    public static TestServer WithOpenSlots(out BlockingCollection<ResponseSlot> opened)
    {
        var slots = new BlockingCollection<ResponseSlot>();
        opened = slots;
        return new TestServer((connection, _) =>
        {
            slots.Add(connection.OpenSlot());
            return true;
        });
    }

    public RawClient Connect(int? receiveBufferBytes = null) => new(Listener.LocalEndPoint, receiveBufferBytes);

    public async ValueTask DisposeAsync()
    {
        await Network.DisposeAsync();
        _meter.Dispose();
    }
}

internal sealed class TestHandler(Func<Connection, ReadOnlyMemory<byte>, bool> onFrame) : IConnectionHandler
{
    private readonly BlockingCollection<CloseReason> _closed = [];

    public ConcurrentQueue<Connection> Opened { get; } = [];

    public Action<Connection>? Opening { get; set; }

    public void OnOpened(Connection connection)
    {
        Opened.Enqueue(connection);
        Opening?.Invoke(connection);
    }

    public bool OnFrame(Connection connection, ReadOnlyMemory<byte> frame) => onFrame(connection, frame);

    public void OnClosed(Connection connection, CloseReason reason) => _closed.Add(reason);

    /// <summary>The reason of the next close, waited for.</summary>
    public CloseReason NextClose() =>
        _closed.TryTake(out CloseReason reason, TimeSpan.FromSeconds(20)) ? reason : throw new TimeoutException("no connection was closed");
}

internal sealed class RecordingLog : ILogger<NetworkServer>
{
    public ConcurrentQueue<(LogLevel Level, string Text)> Lines { get; } = [];

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Lines.Enqueue((logLevel, formatter(state, exception)));
}
