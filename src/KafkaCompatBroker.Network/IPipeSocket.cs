namespace KafkaCompatBroker.Network;

/// <summary>
/// The socket under a <see cref="ReceivePipe"/> and a <see cref="SendPipe"/>, with one call at a time in each direction. Disposing it ends
/// the calls that wait.
/// </summary>
internal interface IPipeSocket : IDisposable
{
    void Start();

    /// <summary>Waits, without a buffer, until bytes or the end of the stream may have arrived.</summary>
    ValueTask WaitReadableAsync();

    /// <inheritdoc cref="ITransport.Receive"/>
    TransferStatus Receive(Span<byte> destination, out int bytes);

    /// <summary>Sends some of the bytes and returns their number, or 0 when the connection has ended.</summary>
    ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes);
}
