using System.Text;
using System.Text.Unicode;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Storage.Files;
using static KafkaCompatBroker.Protocol.Messages.ListLogFilesResponse;

namespace KafkaCompatBroker.Tools.Erasing;

/// <summary>One way in which a wanted key is stored. Compaction takes each for a key of its own.</summary>
/// <param name="Base64">Its bytes.</param>
internal sealed record KeyForm(string Base64, KeyMatch Match)
{
    public string Given => Match.Given!;

    public bool IsSame => Match.Verdict == KeyVerdict.Same;

    /// <summary>Whether it is certainly of the wanted key, even if it is not erased.</summary>
    public bool IsOfKey => IsSame || Match.WindowMs is not null;

    public override string ToString()
    {
        if (Match.WindowMs is { } startMs) return $"{Given} in the window from {Receipt.Time(startMs)} (stored as {Base64} in Base64)";
        byte[] bytes = Convert.FromBase64String(Base64);
        string plain = Encoding.UTF8.GetString(bytes);
        string? text = Match.Decoded ?? (Utf8.IsValid(bytes) && !plain.Any(char.IsControl) ? plain : null);
        return Given == plain || (Given == Base64 && text is null) ? Given
            : Given == Base64 ? $"{Given} (which is {text})"
            : $"{Given} (stored as {(text is null ? "" : $"{text}, or ")}{Base64} in Base64)";
    }
}

/// <summary>What one file has of one form. An offset is -1 if there is no such record.</summary>
/// <param name="SchemaHeader">That of the last record.</param>
internal readonly record struct FormRecords(long Values, long LastValue, long LastTombstone, byte[] SchemaHeader);

/// <summary>What the pieces of one file have shown so far.</summary>
internal sealed class SearchedFile(DirectoryData directory, string name)
{
    public DirectoryData Directory { get; set; } = directory;

    public string Name => name;

    public string Path => $"{Directory.LogDirectory}/{Directory.Name}/{name}";

    /// <summary>Whether it is a segment of a replica, which a tombstone and compaction reach.</summary>
    public bool IsLive => Directory.PartitionIndex >= 0 && SegmentName.TryParse(name, SegmentName.LogSuffix, out _);

    /// <summary>Whether it only waits for file.delete.delay.ms.</summary>
    public bool IsDeleted => IsDeletedSegment(Directory, name);

    /// <summary>The size and the time at which it was searched to its end; null before that.</summary>
    public (long SizeBytes, long ModifiedMs)? Version { get; set; }

    public ReadOnlyMemory<byte> Cursor { get; private set; }

    public long Position { get; private set; }

    public Dictionary<KeyForm, FormRecords> Forms { get; } = [];

    public long? ExpiresAtMs { get; private set; }

    public long DamagedBytes { get; private set; }

    public long TailBytes { get; private set; }

    public long UndecidedKeys { get; private set; }

    public long WithheldKeys { get; private set; }

    /// <summary>Why the broker could not read it.</summary>
    public string? Error { get; set; }

    public bool IsClean => DamagedBytes + TailBytes + UndecidedKeys + WithheldKeys == 0 && Error is null
        && Forms.Values.All(static records => records.Values == 0);

    public static bool IsDeletedSegment(DirectoryData directory, string name) =>
        directory.PartitionIndex >= 0 && name.EndsWith(SegmentName.DeletedSuffix, StringComparison.Ordinal);

    public void Add(SearchLogFileResponse piece, WantedKeys keys)
    {
        // The broker has only paused.
        if (piece.Position < 0) return;
        if (piece.IsRestarted)
        {
            Forms.Clear();
            (DamagedBytes, UndecidedKeys, WithheldKeys) = (0, 0, 0);
        }

        (Cursor, Position, TailBytes) = (piece.Cursor.ToArray(), piece.Position, piece.TailBytes);
        DamagedBytes += piece.DamagedBytes;
        WithheldKeys += piece.WithheldKeys;
        if (piece.ExpiresAtMs >= 0) ExpiresAtMs = piece.ExpiresAtMs;
        lock (keys)
        {
            foreach (SearchLogFileResponse.RecordData record in piece.Records) Add(record, keys);
        }
    }

    private void Add(SearchLogFileResponse.RecordData record, WantedKeys keys)
    {
        KeyMatch match = keys.Judge(Directory.Topic ?? "", record.Key.Span, record.SchemaHeader.Span);
        if (match.Verdict == KeyVerdict.Undecided && record.HasValue) UndecidedKeys++;
        if (match.Given is null) return;
        KeyForm form = new(Convert.ToBase64String(record.Key.Span), match);
        FormRecords known = Forms.GetValueOrDefault(form, new(0, -1, -1, [])) with { SchemaHeader = record.SchemaHeader.ToArray() };
        Forms[form] = record.HasValue
            ? known with { Values = known.Values + 1, LastValue = record.Offset } : known with { LastTombstone = record.Offset };
    }
}
