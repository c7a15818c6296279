using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using static KafkaCompatBroker.Protocol.Messages.DeletedTopicFile;

namespace KafkaCompatBroker.Storage.Keeping;

/// <summary>
/// What one log directory keeps of a deleted topic: the "-delete" directory of a replica with a description in it, or a description with
/// the offsets of groups. The latter is a plain file, because Apache Kafka refuses unknown directories. A description is a
/// <see cref="DeletedTopicFile"/> and its CRC-32C. Nothing is synced, so that deleting a topic does not wait for the disk. Thread-safe.
/// </summary>
public sealed class DeletedPart
{
    internal const string OffsetsSuffix = ".deleted-offsets";

    private const string ReplicaFileName = "deleted-topic";
    private const short Version = 0;

    // Opening a segment creates a missing file, which must not happen in a directory that is being deleted.
    private readonly Lock _files = new();
    private readonly IFileStore _store;
    private bool _isDeleted;

    internal DeletedPart(IFileStore store, string path, TopicData topic)
    {
        _store = store;
        Path = path;
        Topic = topic;
    }

    /// <summary>Has one replica, or offsets. Must not be changed.</summary>
    public TopicData Topic { get; }

    public ReplicaData? Replica => Topic.Replicas.FirstOrDefault();

    /// <summary>The entry of log.dirs that it is in.</summary>
    public string LogDirectory => _store.Root;

    internal string Path { get; }

    /// <summary>Whole batches of the replica from an offset on, out of one segment. It may wait for the disk.</summary>
    public (ErrorCode Error, ReadOnlyMemory<byte> Batches) Read(long offset, int bytesMax, bool atLeastOneBatch)
    {
        lock (_files)
        {
            if (_isDeleted || Replica is not { } replica) return (ErrorCode.UnknownTopicId, default);
            if (offset < replica.LogStartOffset || offset > replica.EndOffset) return (ErrorCode.OffsetOutOfRange, default);
            try
            {
                return new DeletedLogReader(new(_store, Path), replica).Read(offset, bytesMax, atLeastOneBatch) is { } batches
                    ? (ErrorCode.None, batches) : (ErrorCode.CorruptMessage, default);
            }
            catch (Exception cause) when (FileErrors.IsFileFailure(cause))
            {
                return (ErrorCode.KafkaStorageError, default);
            }
        }
    }

    /// <summary>Writes the description for the directory of a replica, or for a file of offsets.</summary>
    internal static void Write(IFileStore store, string path, TopicData topic)
    {
        using WireBuffer buffer = new();
        new DeletedTopicFile { Topics = [topic] }.Write(buffer, Version);
        buffer.WriteInt32((int)Crc32C.Compute(buffer.ToArray()));
        store.Write(DescriptionOf(path), buffer.ToArray(), durable: false);
    }

    /// <summary>Null if the path has no description, or a damaged one.</summary>
    internal static DeletedPart? Load(IFileStore store, string path, out bool isDamaged)
    {
        byte[]? file = store.ReadAll(DescriptionOf(path));
        isDamaged = file is not null;
        if (file is not { Length: > sizeof(uint) }) return null;

        Memory<byte> content = file.AsMemory(..^sizeof(uint));
        uint checksum = BinaryPrimitives.ReadUInt32BigEndian(file.AsSpan(content.Length));
        if (Crc32C.Compute(content.Span) != checksum && !Checksums.TryCorrect(content.Span, checksum)) return null;
        try
        {
            WireReader reader = new(content);
            if (DeletedTopicFile.Read(ref reader, Version).Topics is not [var topic]) return null;
            isDamaged = false;
            return new(store, path, topic);
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    internal void Delete(DirectoryRemover directories)
    {
        lock (_files)
        {
            _isDeleted = true;

            // The description goes first, so that a crash leaves no replica that is described but lacks segments.
            if (_store.FileExists(DescriptionOf(Path))) _store.Delete(DescriptionOf(Path));
            if (Replica is not null) directories.Delete(Path);
        }
    }

    private static string DescriptionOf(string path) =>
        path.EndsWith(OffsetsSuffix, StringComparison.Ordinal) ? path : System.IO.Path.Combine(path, ReplicaFileName);
}
