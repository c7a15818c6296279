using System.Globalization;
using System.Text;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// How many records of the metadata log an operator has given up. They may have handed out leader epochs and producer ids that the
/// partitions' logs still have, so the count is kept in a file until this node, as the active controller, has moved past those.
/// </summary>
public sealed class UndoneRecords
{
    private const string FileName = "metadata-undone-records";

    // A damaged end of the log does not show how many records it had.
    private const int Margin = 1_000;

    // Leaves room in an epoch for hundreds of such losses.
    private const int CountMax = 5_000_000;

    private readonly IFileStore _store;
    private readonly string _path;

    internal UndoneRecords(IFileStore store)
    {
        _store = store;
        _path = Path.Combine(store.Root, FileName);
        if (store.ReadAll(_path) is not { } text) return;
        Count = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int count) ? Math.Min(count, CountMax) : CountMax;
    }

    /// <summary>An upper bound; 0 when nothing is left to do.</summary>
    public int Count { get; private set; }

    /// <summary>The controller has committed what <see cref="Count"/> called for.</summary>
    public void Clear()
    {
        Count = 0;
        try
        {
            _store.Delete(_path);
        }
        catch (IOException)
        {
            // After the next start the epochs are raised once more, which does no harm.
        }
    }

    internal void Add(long count)
    {
        Count = (int)Math.Min(Count + Math.Max(0, count) + Margin, CountMax);
        _store.Replace(_path, Encoding.ASCII.GetBytes(Count.ToString(CultureInfo.InvariantCulture)), durable: true);
    }
}
