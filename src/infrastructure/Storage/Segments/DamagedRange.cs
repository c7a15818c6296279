namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// Bytes of a segment file, from <paramref name="Position"/> up to <paramref name="EndPosition"/>, that hold no intact batch. The batches
/// that were there had offsets from <paramref name="FirstOffset"/> up to <paramref name="NextOffset"/>; both ends are exclusive.
/// </summary>
public readonly record struct DamagedRange(int Position, int EndPosition, long FirstOffset, long NextOffset)
{
    public long LastOffset => NextOffset - 1;

    public int SizeBytes => EndPosition - Position;
}
