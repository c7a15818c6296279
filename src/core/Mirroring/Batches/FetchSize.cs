namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>
/// How much to fetch at once. A copy shows no progress until a response is whole, so on a slow line a large fetch looks like a source that
/// has stopped. The size follows the line, so that a response takes less than the ten seconds for which a mirror waits.
/// </summary>
public static class FetchSize
{
    /// <summary>The first size, and the least. A smaller fetch does not help a source that responds late for another reason.</summary>
    public const int BytesMin = 512 * 1024;

    private const int SlowMs = 8_000;

    /// <param name="bytes">The size of the last fetch.</param>
    /// <param name="receivedBytes">What it returned; 0 if it failed.</param>
    /// <param name="elapsedMs">How long it took.</param>
    /// <param name="bytesMax">What memory and --bytes-per-second allow.</param>
    public static int Next(int bytes, long receivedBytes, long elapsedMs, int bytesMax)
    {
        bool hasRoom = receivedBytes >= bytes / 2 && elapsedMs < SlowMs / 2;
        return Math.Min(bytesMax, elapsedMs > SlowMs ? Math.Max(BytesMin, bytes / 2) : hasRoom ? bytes * 2 : bytes);
    }
}
