using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Host;

/// <summary>
/// Standard input, output or error on Unix, straight through the descriptor. The streams of <see cref="Console"/> write escape sequences
/// to a terminal and hide a closed pipe; a <see cref="FileStream"/> writes over what others append to the same file, and fails on a
/// pipe that the parent process made non-blocking.
/// </summary>
/// <param name="descriptor">0, 1 or 2.</param>
/// <param name="ignoresErrors">Whether a failed write is dropped: there is nowhere to report that standard error has failed.</param>
internal sealed partial class StandardStream(int descriptor, bool ignoresErrors) : Stream
{
    private const int Interrupted = 4;
    private const int GetFlags = 1;
    private const int FromCurrent = 1;
    private const short Readable = 1;
    private const short Writable = 4;
    private const short ErrorOrHangUp = 8 | 16;

    private static readonly int WouldBlock = OperatingSystem.IsLinux() ? 11 : 35;

    // A descriptor that was closed at the start may be one of the runtime's own by now. Those are close-on-exec; inherited ones are not.
    private readonly bool _isInherited = fcntl(descriptor, GetFlags) == 0;

    public override bool CanRead => true;
    public override bool CanSeek => false;
    public override bool CanWrite => true;
    public override long Length => throw new NotSupportedException();
    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>False for a pipe, a socket or a terminal.</summary>
    public bool IsFile => lseek(descriptor, 0, FromCurrent) >= 0;

    /// <summary>Whether a write would block, because nobody reads the pipe.</summary>
    public bool WouldWait => Poll(Writable, timeoutMs: 0) == 0;

    /// <summary>Whether the reader of a pipe has ended. Nothing is written to find that out.</summary>
    public bool HasLostReader() => (Poll(Writable, timeoutMs: 0) & ErrorOrHangUp) != 0;

    public override int Read(byte[] buffer, int offset, int count)
    {
        while (_isInherited)
        {
            nint done = read(descriptor, buffer.AsSpan(offset, count), (nuint)count);
            if (done >= 0) return (int)done;
            if (WaitOrFail(Readable) is { } failure) throw failure;
        }

        return 0;
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            nint done = write(_isInherited ? descriptor : -1, buffer, (nuint)buffer.Length);
            if (done >= 0)
            {
                buffer = buffer[(int)done..];
            }
            else if (WaitOrFail(Writable) is { } failure)
            {
                if (ignoresErrors) return;
                throw failure;
            }
        }
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint read(int descriptor, Span<byte> buffer, nuint count);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint write(int descriptor, ReadOnlySpan<byte> buffer, nuint count);

    [LibraryImport("libc")]
    private static partial int poll(ref PollRequest request, nuint count, int timeoutMs);

    [LibraryImport("libc")]
    private static partial int fcntl(int descriptor, int command);

    [LibraryImport("libc")]
    private static partial nint lseek(int descriptor, nint offset, int whence);

    /// <summary>After a failed call: null when it can be retried now.</summary>
    private IOException? WaitOrFail(short events)
    {
        int error = Marshal.GetLastPInvokeError();
        if (error == WouldBlock) Poll(events, timeoutMs: -1);
        return error == WouldBlock || error == Interrupted ? null : new IOException(Marshal.GetPInvokeErrorMessage(error), error);
    }

    private short Poll(short events, int timeoutMs)
    {
        PollRequest request = new() { Descriptor = descriptor, Events = events };
        return poll(ref request, 1, timeoutMs) > 0 ? request.ReturnedEvents : (short)0;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct PollRequest
    {
        public int Descriptor;
        public short Events;
        public short ReturnedEvents;
    }
}
