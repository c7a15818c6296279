namespace KafkaCompatBroker.Http;

/// <summary>
/// Bounds the pages of one kind that are being made, and the bytes that their readers have not taken yet. Neither ends with a reader that
/// gives up or stalls, and a page of a large node is some 20 MB. Any thread.
/// </summary>
internal sealed class PageBudget
{
    public const int PagesMax = 64;
    public const int UnsentBytesMax = 64 * 1024 * 1024;

    // Those of health and of most nodes; the sockets take them at once.
    private const int SmallBytes = 256 * 1024;

    private int _pages;
    private long _unsentBytes;

    public bool TryBegin()
    {
        if (Interlocked.Increment(ref _pages) <= PagesMax)
            return true;
        Interlocked.Decrement(ref _pages);
        return false;
    }

    /// <summary>A page is made. Gives what is to be disposed when it has left; null when there is no room for it.</summary>
    public IDisposable? End(long bytes)
    {
        Interlocked.Decrement(ref _pages);
        if (bytes > SmallBytes && Interlocked.Read(ref _unsentBytes) >= UnsentBytesMax)
            return null;
        Interlocked.Add(ref _unsentBytes, bytes);
        return new Unsent(this, bytes);
    }

    private sealed class Unsent(PageBudget budget, long bytes) : IDisposable
    {
        public void Dispose() => Interlocked.Add(ref budget._unsentBytes, -bytes);
    }
}
