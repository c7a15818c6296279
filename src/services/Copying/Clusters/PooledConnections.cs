using System.Collections.Concurrent;
using System.Net;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Copying.Clusters;

/// <summary>
/// The blocking connections of tools behind the asynchronous interface. Each has a thread and carries one request at a time, so a fetch
/// that waits delays no other request. Records are sent from the caller's memory without a copy. Thread-safe.
/// </summary>
/// <param name="settings">The security, and the timeout of every request.</param>
/// <param name="addressOf">Finds a broker, or throws an <see cref="IOException"/>.</param>
/// <param name="highestVersion">Limits the version of an API.</param>
internal sealed class PooledConnections(ClientSettings settings, Func<int, DnsEndPoint> addressOf, Func<ApiKey, short> highestVersion)
    : IBrokerConnections, IDisposable
{
    private readonly ConcurrentDictionary<int, ConcurrentStack<Line>> _idle = new();
    private readonly ConcurrentQueue<Line> _all = new();

    public Task<TResponse> CallAsync<TResponse>(int brokerId, IRequestFor<TResponse> request, TimeSpan timeout, PooledFrame? frame = null)
        where TResponse : IMessage<TResponse>
    {
        ConcurrentStack<Line> idle = _idle.GetOrAdd(brokerId, static _ => new());
        if (!idle.TryPop(out Line? line)) _all.Enqueue(line = new Line());
        TaskCompletionSource<TResponse> result = new();
        line.Run(() =>
        {
            TResponse response;
            try
            {
                ServerConnection connection = line.Connect(addressOf(brokerId), settings);
                short version = connection.VersionOf(request.ApiKey, highestVersion(request.ApiKey));
                connection.Send(request, version);
                response = connection.Receive(request, version, buffer: frame);
            }
            catch (Exception cause) when (CallFailures.Covers(cause))
            {
                line.Disconnect();
                idle.Push(line);
                result.SetException(cause);
                return;
            }

            idle.Push(line);
            result.SetResult(response);
        });
        return result.Task;
    }

    /// <summary>No request may be in flight.</summary>
    public void Dispose()
    {
        foreach (Line line in _all) line.Dispose();
    }

    private sealed class Line : IDisposable
    {
        private readonly BlockingCollection<Action> _calls = [];
        private ServerConnection? _connection;

        public Line() => new Thread(Work) { IsBackground = true, Name = "connection" }.Start();

        public void Run(Action call) => _calls.Add(call);

        public ServerConnection Connect(DnsEndPoint address, ClientSettings settings)
        {
            if (_connection is not null && (_connection.HasEnded || !_connection.Address.Equals(address))) Disconnect();
            return _connection ??= ServerConnection.Open(address, settings);
        }

        public void Disconnect()
        {
            _connection?.Dispose();
            _connection = null;
        }

        public void Dispose() => _calls.CompleteAdding();

        private void Work()
        {
            foreach (Action call in _calls.GetConsumingEnumerable()) call();
            Disconnect();
        }
    }
}
