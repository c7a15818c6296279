namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>The bytes of one file: as the page cache has them, and as the device has them.</summary>
internal sealed class DiskFile(int number)
{
    // Smaller than a page, so that short files are torn as well.
    private const int BlockBytes = 64;

    private byte[] _bytes = [];
    private byte[]? _overwritten;
    private int _syncedLength;

    /// <summary>No two files of a disk have the same.</summary>
    public int Number => number;

    public int Length { get; private set; }

    public long ModifiedMs { get; set; }

    /// <summary>How many descriptors hold its space.</summary>
    public int Descriptors { get; set; }

    public ReadOnlyMemory<byte> Read(int position, int length) =>
        _bytes.AsMemory(Math.Min(position, Length), Math.Clamp(Length - position, 0, length));

    public void Write(int position, ReadOnlySpan<byte> content, long nowMs)
    {
        ModifiedMs = nowMs;
        if (position < _syncedLength) KeepSynced();
        int end = position + content.Length;
        if (end > _bytes.Length) Array.Resize(ref _bytes, Math.Max(end, 2 * _bytes.Length));
        if (position > Length) _bytes.AsSpan(Length, position - Length).Clear();
        content.CopyTo(_bytes.AsSpan(position));
        Length = Math.Max(Length, end);
    }

    public void Truncate(int length, long nowMs)
    {
        if (length >= Length) return;
        ModifiedMs = nowMs;
        if (length < _syncedLength) KeepSynced();
        Length = length;
    }

    public void Sync()
    {
        _overwritten = null;
        _syncedLength = Length;
    }

    /// <summary>Of what was not synced any part may have reached the device, and in any order.</summary>
    public void LosePower(SimulatedRandom random)
    {
        byte[] synced = _overwritten ?? _bytes[.._syncedLength];
        int least = Math.Min(synced.Length, Length);
        int most = Math.Max(synced.Length, Length);
        if (_overwritten is null && least == most) return;
        int length = random.Next(3) switch { 0 => synced.Length, 1 => Length, _ => random.Next(least, most + 1) };
        byte[] left = new byte[length];
        bool isTorn = random.Next(2) == 0;
        for (int at = 0; at < length; at += BlockBytes)
        {
            ReadOnlySpan<byte> source = isTorn && random.Next(4) == 0 ? synced : _bytes.AsSpan(0, Length);
            if (at < source.Length) source[at..Math.Min(source.Length, Math.Min(length, at + BlockBytes))].CopyTo(left.AsSpan(at));
        }

        _bytes = left;
        Length = length;
        Sync();
    }

    private void KeepSynced() => _overwritten ??= _bytes[.._syncedLength];
}
