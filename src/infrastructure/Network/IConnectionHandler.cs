using KafkaCompatBroker.Network.Responses;

namespace KafkaCompatBroker.Network;

/// <summary>
/// Handles the frames of a listener. Calls for one connection come one at a time, on the socket callback; they must run to completion and
/// never block.
/// </summary>
public interface IConnectionHandler
{
    /// <summary>Before the first frame; the place to set <see cref="Connection.State"/>.</summary>
    void OnOpened(Connection connection);

    /// <summary>Once, with the first four bytes of a connection. Null means that it consists of frames with a length prefix.</summary>
    IStreamHandler? ChooseStreamHandler(ReadOnlySpan<byte> firstBytes) => null;

    /// <summary>
    /// A complete frame, without its length prefix. The handler opens one slot with <see cref="Connection.OpenSlot"/>; the
    /// memory stays valid until that slot completes (or <see cref="ResponseSlot.ReleaseFrame"/>).
    /// </summary>
    /// <returns>
    /// False when the frame has to wait until every earlier slot of this connection has completed: it is offered again then,
    /// and nothing more is read meanwhile.
    /// </returns>
    bool OnFrame(Connection connection, ReadOnlyMemory<byte> frame);

    /// <summary>After the last frame, once, from any thread; slots that are still open may complete later without effect.</summary>
    void OnClosed(Connection connection, CloseReason reason);
}
