namespace KafkaCompatBroker.Tools.Tests;

/// <summary>Standard output that lets a test act while a command is in the middle of its records.</summary>
internal sealed class WatchedOutput(Action beforeWrite) : MemoryStream
{
    public override void Write(byte[] buffer, int offset, int count)
    {
        beforeWrite();
        base.Write(buffer, offset, count);
    }
}
