using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>The file names of one segment. A suffix gives its lifecycle state: none, .cleaned, .swap or .deleted.</summary>
internal sealed class SegmentFileSet(IFileStore store, string directory, long baseOffset, string life)
{
    private static readonly string[] Kinds =
    [
        SegmentName.LogSuffix, SegmentName.OffsetIndexSuffix, SegmentName.TimeIndexSuffix, SegmentName.TransactionIndexSuffix,
        SegmentName.ChecksumSuffix,
    ];

    private string _life = life;

    // The old names of files that a failed rename has not reached.
    private string[] _notRenamed = [];

    public bool IsInLog => _life == "";

    public string PathOf(string kind) => PathIn(_life, kind);

    /// <summary>The path of a file at another time of the segment's life.</summary>
    public string PathIn(string life, string kind) => Path.Combine(directory, SegmentName.Of(baseOffset, kind) + life);

    public void Rename(string life)
    {
        string[] before = Kinds.ToArray(PathOf);
        _life = life;
        _notRenamed = before;
        foreach ((string from, string kind) in before.Zip(Kinds))
        {
            if (store.FileExists(from))
            {
                store.Rename(from, PathOf(kind));
            }
        }

        _notRenamed = [];
    }

    public void Delete()
    {
        foreach (string kind in Kinds)
        {
            store.Delete(PathOf(kind));
        }

        Array.ForEach(_notRenamed, store.Delete);
        _notRenamed = [];
    }
}
