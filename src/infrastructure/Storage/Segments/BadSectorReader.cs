using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>Reads zeros in place of the pages that the device cannot read, so that a scan finds the batches around a bad sector.</summary>
internal sealed class BadSectorReader(SegmentBytesReader read)
{
    private const int PageBytes = 4096;

    // Each attempt may take the device seconds; more than this is a failing disk, not a bad sector.
    private const int BadPagesMax = 64;

    private readonly HashSet<int> _badPages = [];

    public bool HasBadSectors => _badPages.Count > 0;

    public static bool IsDeviceError(Exception cause) => FileErrors.IsDeviceError(cause);

    /// <exception cref="IOException">Too many pages cannot be read, or the file cannot be opened.</exception>
    public int ReadInto(int position, Span<byte> destination)
    {
        try
        {
            return read(position, destination);
        }
        catch (IOException cause) when (IsDeviceError(cause))
        {
            int done = 0;
            while (done < destination.Length)
            {
                int leftInPage = PageBytes - ((position + done) % PageBytes);
                Span<byte> piece = destination.Slice(done, Math.Min(destination.Length - done, leftInPage));
                int count = ReadWithinPage(position + done, piece);
                done += count;
                if (count < piece.Length) break;
            }

            return done;
        }
    }

    private int ReadWithinPage(int position, Span<byte> piece)
    {
        try
        {
            if (!_badPages.Contains(position / PageBytes)) return read(position, piece);
        }
        catch (IOException cause) when (IsDeviceError(cause) && _badPages.Count < BadPagesMax)
        {
            _badPages.Add(position / PageBytes);
        }

        piece.Clear();
        return piece.Length;
    }
}
