namespace KafkaCompatBroker.Network.Responses;

/// <summary>Observes the sending of a response.</summary>
public interface IResponseWatch
{
    /// <summary>Sending begins: all earlier responses of the connection are being sent.</summary>
    void OnSending();

    /// <summary>The last byte is with the kernel, or the connection has ended.</summary>
    void OnSent();
}

/// <summary>
/// One response: ordered pieces of memory and the leases that keep them alive. The leases are released once the last byte is sent or the
/// connection closes. The network adds the length prefix unless that is disabled. Not thread-safe: one owner fills it, then hands it over.
/// </summary>
public sealed class ResponseFrame
{
    private ReadOnlyMemory<byte> _first;
    private List<ReadOnlyMemory<byte>>? _others;
    private IDisposable? _firstLease;
    private IDisposable? _secondLease;
    private List<IDisposable>? _otherLeases;
    private bool _released;

    /// <summary>Bytes of all pieces.</summary>
    public long Length { get; private set; }

    /// <summary>Whether the peer expects the length first.</summary>
    public bool IsSized { get; init; } = true;

    /// <summary>The observer of the send, or null.</summary>
    public IResponseWatch? Watch { get; set; }

    /// <summary>Bytes of the pieces that are not in a file. They stay in memory until the whole frame is sent.</summary>
    internal long MemoryBytes { get; private set; }

    /// <summary>The queue that counts <see cref="MemoryBytes"/> until the release.</summary>
    internal ResponseQueue? Queue { get; set; }

    internal ResponseFrame? Next { get; set; }

    internal int PieceCount => _first.IsEmpty ? 0 : 1 + (_others?.Count ?? 0);

    public ResponseFrame()
    {
    }

    public ResponseFrame(ReadOnlyMemory<byte> bytes, IDisposable? lease = null)
    {
        Add(bytes);
        if (lease is not null) AddLease(lease);
    }

    /// <summary>Appends a piece; nothing is copied now.</summary>
    public void Add(ReadOnlyMemory<byte> piece)
    {
        if (piece.IsEmpty) return;
        Length += piece.Length;
        if (!FileBytes.TryGet(piece, out _, out _)) MemoryBytes += piece.Length;
        if (_first.IsEmpty) _first = piece;
        else (_others ??= []).Add(piece);
    }

    /// <summary>Disposes the lease after the send, or when the connection ends first.</summary>
    public void AddLease(IDisposable lease)
    {
        if (_firstLease is null) _firstLease = lease;
        else if (_secondLease is null) _secondLease = lease;
        else (_otherLeases ??= []).Add(lease);
    }

    internal ReadOnlyMemory<byte> Piece(int index) => index == 0 ? _first : _others![index - 1];

    /// <summary>Disposes the leases. The owner calls it only for a frame that it does not hand over.</summary>
    public void Release()
    {
        if (_released) return;
        _released = true;
        Queue?.OnReleased(this);
        Watch?.OnSent();
        _firstLease?.Dispose();
        _secondLease?.Dispose();
        if (_otherLeases is null) return;
        foreach (IDisposable lease in _otherLeases) lease.Dispose();
    }
}
