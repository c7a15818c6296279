using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Network.Sockets;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Connecting;

/// <summary>Resolves a host and connects to one of its addresses, for nodes, tools and HTTP clients alike. Thread-safe.</summary>
/// <param name="timeoutMs">socket.connection.setup.timeout.ms; it doubles for a server each time that it expires.</param>
/// <param name="timeoutMsMax">socket.connection.setup.timeout.max.ms</param>
public sealed class Connector(long timeoutMs = Connector.DefaultTimeoutMs, long timeoutMsMax = Connector.DefaultTimeoutMsMax)
{
    public const int DefaultTimeoutMs = 10_000;
    public const int DefaultTimeoutMsMax = 30_000;

    // A healthy resolver answers within this time, so that a remembered address is not used on an ordinary day.
    private const int FreshAnswerMs = 100;

    // While a host is silent, it is looked up and tried again this often: it may have moved, and TCP's own retries become rare.
    private const int RepeatMs = 2_000;

    // How soon a late answer or an abort is noticed. A socket that connects or fails ends the wait at once.
    private const int PollMs = 50;

    private readonly Dictionary<DnsEndPoint, long> _raisedTimeoutsMs = [];

    public HostNames Names { get; init; } = HostNames.OfProcess;

    private static long NowMs => Workers.Time.MonotonicMs();

    /// <summary>The time that the next connection to a server gets.</summary>
    public int TimeoutMsOf(DnsEndPoint server)
    {
        lock (_raisedTimeoutsMs)
        {
            return (int)Math.Clamp(Math.Min(_raisedTimeoutsMs.GetValueOrDefault(server, timeoutMs), timeoutMsMax), 1, int.MaxValue);
        }
    }

    /// <summary>Returns a socket for blocking calls.</summary>
    /// <exception cref="IOException">It names the step, the host and the addresses. The system's error is its inner exception.</exception>
    public Socket Connect(DnsEndPoint server, ConnectOptions options)
    {
        Socket socket = Establish(server, options, blocks: true);
        if (socket.Connected) return socket;
        socket.Dispose();
        throw new IOException($"{server.HostAndPort()} closed the connection.", new SocketException((int)SocketError.ConnectionReset));
    }

    /// <summary>As <see cref="Connect"/>, on a thread of its own. Returns a socket for asynchronous calls.</summary>
    public Task<Socket> ConnectAsync(DnsEndPoint server, ConnectOptions options)
    {
        Completion<Socket> connected = new();
        StartThread(Supervisor.Current, "kafka-connect", () =>
        {
            try
            {
                connected.SetResult(Establish(server, options, blocks: false));
            }
            catch (Exception cause) when (cause is IOException or SocketException or OperationCanceledException)
            {
                connected.SetException(cause);
            }
        });
        return connected.Task;
    }

    /// <summary>The ConnectCallback of an HTTP client, whose own ConnectTimeout applies.</summary>
    public static async ValueTask<Stream> ConnectHttpAsync(SocketsHttpConnectionContext context, CancellationToken token)
    {
        Task<Socket> connecting = new Connector(int.MaxValue, int.MaxValue)
            .ConnectAsync(context.DnsEndPoint, new() { ShouldAbort = () => token.IsCancellationRequested, HasManyServers = true });
        await connecting.SuppressThrowing();

        // The client recognizes its timeout by the token in the exception.
        if (!connecting.IsCompletedSuccessfully) token.ThrowIfCancellationRequested();
        return new NetworkStream(await connecting.WithoutHostPool(), ownsSocket: true);
    }

    /// <summary>For messages: the addresses in parentheses, or nothing if the host is an address itself.</summary>
    public static string Describe(string host, IPAddress[] addresses) =>
        addresses.Length == 0 || IPAddress.IsValid(host) ? "" : $" ({string.Join<IPAddress>(", ", addresses)})";

    internal static void StartThread(Supervisor supervisor, string name, Action work)
    {
        if (!supervisor.NewThread(name, work).TryStartDetached()) throw new IOException("The system refuses another thread.");
    }

    private Socket Establish(DnsEndPoint server, ConnectOptions options, bool blocks)
    {
        int limitMs = TimeoutMsOf(server);
        long deadlineMs = NowMs + limitMs;
        try
        {
            HostLookup lookup = Names.LookUp(server.Host);

            // Otherwise a name whose slow answers differ each time would never keep a connection.
            long patienceMs = lookup.FollowsWrongAnswer ? limitMs / 4 * 3 : FreshAnswerMs;
            while (!lookup.Ended.IsCompleted && NowMs < deadlineMs)
            {
                if (options.ShouldAbort?.Invoke() == true) throw new OperationCanceledException();
                if (lookup.Addresses.Length > 0 && NowMs - lookup.StartedMs >= patienceMs) break;
                lookup.Ended.Wait(PollMs);
            }

            (Socket socket, IPAddress address) = Race(server, ref lookup, Math.Min(deadlineMs, NowMs + options.SilenceMsMax), options);
            lock (_raisedTimeoutsMs) _raisedTimeoutsMs.Remove(server);
            socket.Blocking = true;
            if (blocks) socket = BlockingSocket.From(socket);
            if (!options.HasManyServers) lookup.ShutDownUnlessConfirmed(socket, address);
            return socket;
        }
        catch (IOException) when (NowMs >= deadlineMs)
        {
            lock (_raisedTimeoutsMs) _raisedTimeoutsMs[server] = 2L * limitMs;
            throw;
        }
    }

    private (Socket Socket, IPAddress Address) Race(DnsEndPoint server, ref HostLookup lookup, long deadlineMs, ConnectOptions options)
    {
        using AddressRace race = new(server.Port, options.ReceiveBufferBytes);
        for (long repeatAtMs = NowMs + RepeatMs; options.ShouldAbort?.Invoke() != true;)
        {
            bool isAnswered = lookup.Ended.IsCompleted;
            IPAddress[] addresses = lookup.Addresses;
            if (addresses.Length == 0)
            {
                Exception cause = isAnswered
                    ? new SocketException((int)lookup.Error) : new TimeoutException("The name service did not respond in time");
                throw new IOException($"Cannot resolve {server.HostAndPort()}: {cause.Message}", cause);
            }

            options.OnResolved?.Invoke(addresses);
            if (race.Advance(addresses, NowMs, TimeSpan.FromMilliseconds(PollMs)) is var (socket, winner))
            {
                options.OnResolved?.Invoke([winner]);
                return (socket, winner);
            }

            if (NowMs >= deadlineMs || addresses.All(address => race.FailureOf(address) is not null))
            {
                throw Unreachable(server, addresses, race);
            }

            if (NowMs < repeatAtMs) continue;
            repeatAtMs = NowMs + RepeatMs;
            race.Repeat(addresses);
            lookup = Names.LookUp(server.Host);
        }

        throw new OperationCanceledException();
    }

    private static IOException Unreachable(DnsEndPoint server, IPAddress[] addresses, AddressRace race)
    {
        SocketException CauseOf(IPAddress address) => race.FailureOf(address) ?? new((int)SocketError.TimedOut);
        IEnumerable<string> causes = addresses.GroupBy(address => CauseOf(address).Message)
            .Select(alike => alike.Key + Describe(server.Host, [.. alike]));
        return new($"Cannot connect to {server.HostAndPort()}: {string.Join("; ", causes)}", CauseOf(addresses[0]));
    }
}
