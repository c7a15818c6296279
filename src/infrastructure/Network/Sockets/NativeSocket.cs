using System.Buffers;
using System.Runtime.InteropServices;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Network.Transports;

namespace KafkaCompatBroker.Network.Sockets;

/// <summary>
/// Non-blocking libc socket calls, which all cost less than going through <see cref="System.Net.Sockets.Socket"/>. The portable fallback is
/// <see cref="PipeTransport"/>.
/// </summary>
internal static unsafe partial class NativeSocket
{
    public const int PiecesMax = 32;
    private const int DoNotWait = 0x40;
    private const int NoSignal = 0x4000;
    private const int InterruptedError = 4;
    private const int TryAgainError = 11;
    private const int MoreFollows = 0x8000;
    private const int DeviceError = 5;
    private const int UnsupportedError = 22;

    public static TransferStatus Receive(SafeHandle socket, Span<byte> destination, out int bytes)
    {
        fixed (byte* start = destination)
        {
            while (true)
            {
                nint received = ReceiveBytes(socket, start, (nuint)destination.Length, DoNotWait);
                if (StatusOf(received, out bytes) is { } status)
                {
                    return status == TransferStatus.Done && bytes == 0 ? TransferStatus.Closed : status;
                }
            }
        }
    }

    /// <summary>
    /// Sends the first piece if it is file-backed, else the pieces up to the next file-backed one. The socket must be non-blocking.
    /// </summary>
    public static TransferStatus Send(SafeHandle socket, ReadOnlySpan<ReadOnlyMemory<byte>> pieces, out int bytes)
    {
        if (FileBytes.TryGet(pieces[0], out FileBytes? file, out long position))
        {
            return SendFile(socket, file, position, pieces[0], out bytes);
        }

        int count = 1;
        while (count < pieces.Length && !FileBytes.TryGet(pieces[count], out _, out _)) count++;

        // A header in a packet of its own would wake the peer needlessly.
        int flags = count < pieces.Length ? MoreFollows : 0;
        return count == 1 ? SendOne(socket, pieces[0].Span, flags, out bytes) : SendMany(socket, pieces[..count], flags, out bytes);
    }

    private static TransferStatus SendFile(SafeHandle socket, FileBytes file, long position, ReadOnlyMemory<byte> piece, out int bytes)
    {
        while (true)
        {
            nint sent = SendFileBytes(socket, file.File, &position, (nuint)piece.Length);
            if (sent == 0 || (sent < 0 && Marshal.GetLastPInvokeError() is DeviceError or UnsupportedError)) break;
            if (StatusOf(sent, out bytes) is { } status) return status;
        }

        // An ordinary read distinguishes a file system without sendfile from a failed file.
        try
        {
            return SendOne(socket, piece.Span, flags: 0, out bytes);
        }
        catch (IOException)
        {
            bytes = 0;
            return TransferStatus.Unreadable;
        }
    }

    private static TransferStatus SendOne(SafeHandle socket, ReadOnlySpan<byte> piece, int flags, out int bytes)
    {
        fixed (byte* start = piece)
        {
            while (true)
            {
                nint sent = SendBytes(socket, start, (nuint)piece.Length, DoNotWait | NoSignal | flags);
                if (StatusOf(sent, out bytes) is { } status) return status;
            }
        }
    }

    private static TransferStatus SendMany(SafeHandle socket, ReadOnlySpan<ReadOnlyMemory<byte>> pieces, int flags, out int bytes)
    {
        int count = Math.Min(pieces.Length, PiecesMax);
        IoVector* vectors = stackalloc IoVector[PiecesMax];
        var pinned = new PinnedPieces();
        Span<MemoryHandle> pins = pinned;
        try
        {
            for (int i = 0; i < count; i++)
            {
                pins[i] = pieces[i].Pin();
                vectors[i] = new IoVector { Base = pins[i].Pointer, Length = (nuint)pieces[i].Length };
            }
            var message = new MessageHeader { Vectors = vectors, VectorCount = (nuint)count };
            while (true)
            {
                nint sent = SendMessage(socket, &message, DoNotWait | NoSignal | flags);
                if (StatusOf(sent, out bytes) is { } status) return status;
            }
        }
        finally
        {
            for (int i = 0; i < count; i++) pins[i].Dispose();
        }
    }

    /// <summary>Null when a signal interrupted the call and it must be retried.</summary>
    private static TransferStatus? StatusOf(nint result, out int bytes)
    {
        bytes = (int)Math.Max(result, 0);
        if (result >= 0) return TransferStatus.Done;
        return Marshal.GetLastPInvokeError() switch
        {
            InterruptedError => null,
            TryAgainError => TransferStatus.WouldBlock,
            _ => TransferStatus.Closed,
        };
    }

    [LibraryImport("libc", EntryPoint = "recv", SetLastError = true)]
    private static partial nint ReceiveBytes(SafeHandle socket, byte* destination, nuint length, int flags);

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    private static partial nint SendBytes(SafeHandle socket, byte* source, nuint length, int flags);

    [LibraryImport("libc", EntryPoint = "sendmsg", SetLastError = true)]
    private static partial nint SendMessage(SafeHandle socket, MessageHeader* message, int flags);

    [LibraryImport("libc", EntryPoint = "sendfile", SetLastError = true)]
    private static partial nint SendFileBytes(SafeHandle socket, SafeHandle file, long* position, nuint length);

    [System.Runtime.CompilerServices.InlineArray(PiecesMax)]
    private struct PinnedPieces
    {
        private MemoryHandle _first;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct IoVector
    {
        public void* Base;
        public nuint Length;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct MessageHeader
    {
        public void* Name;
        public uint NameLength;
        public IoVector* Vectors;
        public nuint VectorCount;
        public void* Control;
        public nuint ControlLength;
        public int Flags;
    }
}
