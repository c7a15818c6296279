using System.Diagnostics;

namespace KafkaCompatBroker.Threading;

/// <summary>
/// Makes work that copies or checks megabytes yield the processor to requests. When no processor is idle, the system makes a woken network
/// thread wait until the running thread's time slice ends, which takes milliseconds. A lower priority is no remedy: it does not interrupt a
/// long system call, it can starve the work, and the thread pool also serves requests.
/// </summary>
public static class BulkWork
{
    /// <summary>The most that one system call or one copy should move. That takes about as long as a small request.</summary>
    public const int PieceBytes = 128 * 1024;

    // Time slices belong to threads, so the pace does too.
    private static readonly ThreadLocal<YieldPace> Pace = new(static () => new YieldPace(PieceBytes));

    private static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    /// <summary>Counts bytes that this thread has moved, and yields the processor after each piece. Hold no lock meanwhile.</summary>
    public static void Advance(int bytes)
    {
        YieldPace pace = Pace.Value!;
        if (!pace.CompletesPiece(bytes)) return;
        TimeSpan began = Now;
        if (!pace.MayYield(began)) return;
        Thread.Yield();
        pace.NoteYield(began, Now);
    }

    /// <summary>Calls <paramref name="move"/> with the start and the length of each piece.</summary>
    public static void InPieces(int length, Action<int, int> move)
    {
        for (int start = 0, count; start < length; start += count)
        {
            count = Math.Min(PieceBytes, length - start);
            move(start, count);
            Advance(count);
        }
    }
}
