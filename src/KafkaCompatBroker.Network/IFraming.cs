namespace KafkaCompatBroker.Network;

/// <summary>Finds the frames of one connection in a protocol without a length prefix. Used by the reading thread only.</summary>
public interface IFraming
{
    /// <summary>
    /// The length of the frame that the bytes begin with, which may be more than has arrived; 0 while it is not known. It is called again
    /// with the same beginning until the handler has taken the frame. The implementation bounds the length and how long it stays unknown.
    /// </summary>
    int Measure(ReadOnlySpan<byte> buffered);
}
