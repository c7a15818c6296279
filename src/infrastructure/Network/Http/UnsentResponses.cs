using KafkaCompatBroker.Network;
using KafkaCompatBroker.Network.Responses;

namespace KafkaCompatBroker.Http;

/// <summary>
/// Bounds the memory of responses that clients have not read yet. Above the bound the connections that have waited longest are closed, so
/// clients that never read cannot keep others from getting their responses. Thread-safe.
/// </summary>
internal sealed class UnsentResponses
{
    /// <summary>The metrics of a large node are some 20 MB uncompressed.</summary>
    public const long BytesMax = 64 * 1024 * 1024;

    private readonly LinkedList<(Connection Connection, long Bytes)> _unsent = [];
    private long _bytes;

    /// <summary>Counts a response until it has been sent or its connection has ended.</summary>
    public void Add(Connection connection, ResponseFrame frame)
    {
        List<Connection> stalled = [];
        lock (_unsent)
        {
            while (_bytes + frame.Length > BytesMax && _unsent.First is { } oldest)
            {
                stalled.Add(oldest.Value.Connection);
                Remove(oldest);
            }

            _bytes += frame.Length;
            frame.AddLease(new Lease(this, _unsent.AddLast((connection, frame.Length))));
        }

        stalled.ForEach(static reader => reader.Close(CloseReason.WriteStalled));
    }

    private void Remove(LinkedListNode<(Connection Connection, long Bytes)> response)
    {
        lock (_unsent)
        {
            if (response.List is null) return;
            _unsent.Remove(response);
            _bytes -= response.Value.Bytes;
        }
    }

    private sealed class Lease(UnsentResponses owner, LinkedListNode<(Connection, long)> response) : IDisposable
    {
        public void Dispose() => owner.Remove(response);
    }
}
