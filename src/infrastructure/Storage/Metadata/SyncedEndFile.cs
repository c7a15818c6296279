using System.Globalization;
using System.Text;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Metadata;

/// <summary>
/// Records how far the metadata log has been synced, which tells lost records from the unfinished write of a crash. The file is beside the
/// log's directory, so that it outlasts that. It is one line of constant length that is overwritten in place. Apache Kafka leaves it stale,
/// which does no harm: a log only ever becomes newer.
/// </summary>
public sealed class SyncedEndFile
{
    public const string FileName = "metadata-synced-end";

    private const string OnlyVoter = "1";

    private readonly IFileStore _store;
    private readonly string _directoryId;

    /// <summary>Reads the file. One that was written before the directory was formatted again does not count.</summary>
    public SyncedEndFile(IFileStore store, Uuid directoryId)
    {
        _store = store;
        _directoryId = directoryId.ToString();
        Path = System.IO.Path.Combine(store.Root, FileName);
        if (store.ReadAll(Path) is not { Length: > 0 } content) return;
        if (Encoding.ASCII.GetString(content).Split(' ') is not [var id, var offsetText, var epochText, var voters, _]
            || !long.TryParse(offsetText, NumberStyles.None, CultureInfo.InvariantCulture, out long offset)
            || !int.TryParse(epochText, NumberStyles.None, CultureInfo.InvariantCulture, out int epoch)
            || !content.AsSpan().SequenceEqual(Encode(id, new LogPosition(offset, epoch), voters == OnlyVoter)))
        {
            IsDamaged = true;
        }
        else if (id == _directoryId)
        {
            End = new LogPosition(offset, epoch);
            WasOnlyVoter = voters == OnlyVoter;
        }
    }

    public string Path { get; }

    /// <summary>Offset 0 when nothing is known.</summary>
    public LogPosition End { get; private set; }

    /// <summary>Whether this node was the only voter then, which a damaged log may no longer show. Null when nothing is known.</summary>
    public bool? WasOnlyVoter { get; private set; }

    /// <summary>Whether the file failed its checksum when it was read.</summary>
    public bool IsDamaged { get; }

    /// <summary>
    /// Notes an end that has been synced, unless the log has had a newer one. It does not wait for the disk: until the next
    /// <see cref="Flush"/>, a power loss may leave the file behind, but never ahead.
    /// </summary>
    public void Raise(LogPosition end, bool isOnlyVoter)
    {
        if (WasOnlyVoter is null) Set(end, isOnlyVoter);
        else if (end.IsAtLeastAsNewAs(End) && (end != End || isOnlyVoter != WasOnlyVoter)) Write(end, isOnlyVoter);
    }

    /// <summary>Replaces the end durably.</summary>
    public void Set(LogPosition end, bool isOnlyVoter)
    {
        bool isNew = WasOnlyVoter is null;
        Write(end, isOnlyVoter);
        Flush();
        if (isNew) _store.SyncDirectory(_store.Root);
    }

    /// <summary>Any thread.</summary>
    public void Flush()
    {
        if (WasOnlyVoter is not null) _store.Flush(Path);
    }

    private void Write(LogPosition end, bool isOnlyVoter)
    {
        _store.WriteFrom(Path, 0, Encode(_directoryId, end, isOnlyVoter));
        End = end;
        WasOnlyVoter = isOnlyVoter;
    }

    private static byte[] Encode(string directoryId, LogPosition end, bool isOnlyVoter)
    {
        string voters = isOnlyVoter ? OnlyVoter : "n";
        string fields = string.Create(CultureInfo.InvariantCulture, $"{directoryId} {end.Offset:d20} {end.Epoch:d10} {voters}");
        uint checksum = Crc32C.Compute(Encoding.ASCII.GetBytes(fields));
        return Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{fields} {checksum:x8}\n"));
    }
}
