using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Network.Responses;

/// <summary>
/// A range of a file, exposed as memory that is read only on access. A response sends it with sendfile or reads it piece by piece, so that
/// a slow peer holds little memory. The file must stay open until it is sent.
/// </summary>
/// <param name="position">Where the range begins.</param>
/// <param name="length">How many bytes it has.</param>
/// <param name="map">Maps a position and length of the file without blocking, or returns null.</param>
public sealed class FileBytes(SafeFileHandle file, long position, int length, Func<int, int, IMemoryOwner<byte>?>? map = null)
    : MemoryManager<byte>
{
    private byte[]? _read;

    /// <summary>The whole range, usable wherever memory is expected.</summary>
    public ReadOnlyMemory<byte> Bytes => CreateMemory(length);

    internal SafeFileHandle File => file;

    private long Start => position;

    /// <summary>Reads everything.</summary>
    /// <exception cref="IOException">The file cannot be read, or is shorter than the range.</exception>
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

    /// <summary>Whether a piece of memory is backed by a file, and its position in the file.</summary>
    internal static bool TryGet(ReadOnlyMemory<byte> piece, [NotNullWhen(true)] out FileBytes? bytes, out long position)
    {
        bool isOfFile = MemoryMarshal.TryGetMemoryManager(piece, out bytes, out int start, out _);
        position = isOfFile ? bytes!.Start + start : 0;
        return isOfFile;
    }

    /// <summary>
    /// Some of the file in place; null when it has to be <see cref="Read"/>. The memory is a mapping, so only the code that reads it may
    /// dispose it, and access to it can throw an <see cref="IOException"/>.
    /// </summary>
    internal IMemoryOwner<byte>? TryMap(long from, int count) => from <= int.MaxValue ? map?.Invoke((int)from, count) : null;

    /// <summary>Reads some of the file.</summary>
    /// <exception cref="IOException">The file cannot be read, or is shorter than the range.</exception>
    internal void Read(long from, Span<byte> destination)
    {
        while (!destination.IsEmpty)
        {
            int count = RandomAccess.Read(file, destination, from);
            if (count == 0) throw new EndOfStreamException("The file was truncated while it was sent.");
            from += count;
            destination = destination[count..];
        }
    }

    protected override void Dispose(bool disposing)
    {
    }
}
