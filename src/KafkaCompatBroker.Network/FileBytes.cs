using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Network;

/// <summary>
/// Bytes of a file as memory that is read only when somebody looks at it: an answer has the kernel send them, or reads them piece by piece,
/// so that a slow peer holds little memory. The file must stay open until then.
/// </summary>
public sealed class FileBytes(SafeFileHandle file, long position, int length) : MemoryManager<byte>
{
    private byte[]? _read;

    /// <summary>All of them, in place of memory that holds them.</summary>
    public ReadOnlyMemory<byte> Bytes => CreateMemory(length);

    internal SafeFileHandle File => file;

    private long Start => position;

    /// <summary>Reads everything.</summary>
    /// <exception cref="IOException">The file cannot be read, or ends before.</exception>
    public override Span<byte> GetSpan()
    {
        if (_read is null)
        {
            byte[] bytes = new byte[length];
            Read(position, bytes);
            _read = bytes;
        }

        return _read;
    }

    public override MemoryHandle Pin(int elementIndex = 0)
    {
        _ = GetSpan();
        return _read.AsMemory(elementIndex).Pin();
    }

    public override void Unpin()
    {
    }

    /// <summary>Whether a piece of memory is one of a file, and where in the file it begins.</summary>
    internal static bool TryGet(ReadOnlyMemory<byte> piece, [NotNullWhen(true)] out FileBytes? bytes, out long position)
    {
        bool isOfFile = MemoryMarshal.TryGetMemoryManager(piece, out bytes, out int start, out _);
        position = isOfFile ? bytes!.Start + start : 0;
        return isOfFile;
    }

    /// <summary>Reads some of the file.</summary>
    /// <exception cref="IOException">The file cannot be read, or ends before.</exception>
    internal void Read(long from, Span<byte> destination)
    {
        while (!destination.IsEmpty)
        {
            int count = RandomAccess.Read(file, destination, from);
            if (count == 0) throw new EndOfStreamException("The file was cut while it was sent.");
            from += count;
            destination = destination[count..];
        }
    }

    protected override void Dispose(bool disposing)
    {
    }
}
