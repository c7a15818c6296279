namespace KafkaCompatBroker.Client.Peers;

/// <summary>Counts the traffic of a set of connections to other nodes. Thread-safe.</summary>
public sealed class PeerTraffic
{
    private long _requests;
    private long _responses;
    private long _bytesOut;
    private long _bytesIn;

    public long Requests => Interlocked.Read(ref _requests);

    public long Responses => Interlocked.Read(ref _responses);

    public long BytesOut => Interlocked.Read(ref _bytesOut);

    public long BytesIn => Interlocked.Read(ref _bytesIn);

    public void Sent(int bytes)
    {
        Interlocked.Increment(ref _requests);
        Interlocked.Add(ref _bytesOut, bytes);
    }

    public void Received(int bytes)
    {
        Interlocked.Increment(ref _responses);
        Interlocked.Add(ref _bytesIn, bytes);
    }
}
