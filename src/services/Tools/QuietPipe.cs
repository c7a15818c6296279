namespace KafkaCompatBroker.Tools;

/// <summary>
/// Standard output for text. A reader that has seen enough, such as <c>grep -q</c>, closes its pipe: that neither fails a tool nor stops it
/// in the middle of a change.
/// </summary>
internal sealed class QuietPipe(Stream output) : Stream
{
    private const int BrokenPipe = 32;
    private const int WindowsBrokenPipe = unchecked((int)0x8007006D);
    private const int WindowsPipeClosing = unchecked((int)0x800700E8);
    private const int WindowsPipeNotConnected = unchecked((int)0x800700E9);

    public bool IsClosed { get; private set; }

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>Whether a write failed because the reader has closed the pipe.</summary>
    public static bool IsBroken(IOException problem) =>
        problem.HResult is BrokenPipe or WindowsBrokenPipe or WindowsPipeClosing or WindowsPipeNotConnected;

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        try
        {
            if (!IsClosed) output.Write(buffer);
        }
        catch (IOException problem) when (IsBroken(problem))
        {
            IsClosed = true;
        }
    }

    public override void Flush() => output.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
