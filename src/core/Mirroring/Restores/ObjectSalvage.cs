using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Restores;

/// <summary>Reads the objects of a backup for a restore, and with --accept-loss also what is left of damaged ones. Thread-safe.</summary>
public sealed class ObjectSalvage(IBackupStore store, CopyReport report, bool acceptsLoss)
{
    /// <summary>Batches that end where the object ends.</summary>
    /// <exception cref="LostObjectException">The object is missing or damaged, and the loss is not accepted.</exception>
    public Memory<byte> Read(TopicPartition partition, LogObject stored)
    {
        Memory<byte> bytes = default;
        string? damage;
        bool isRecoverable = false;
        try
        {
            bytes = store.Read(stored, new byte[stored.Bytes]);
            damage = LogObjects.FindDamage(stored, bytes.Span);
        }
        catch (LostObjectException missing) when (acceptsLoss || !missing.IsRecoverable)
        {
            damage = missing.Message;
            isRecoverable = missing.IsRecoverable;
        }

        if (damage is null) return bytes;
        if (!acceptsLoss) throw new LostObjectException($"{damage} --accept-loss restores all batches that are intact.");
        (byte[] intact, List<LogRange> lost) = Salvage(stored, bytes.Span);
        if (lost.Count == 0) report.Warn($"{damage} All its records are intact.");
        foreach (LogRange range in lost)
        {
            report.Problem($"{partition}: the offsets {range.Start} to {range.End - 1} are {(isRecoverable ? "left out" : "lost")}. "
                + $"{damage} No group writes them again. "
                + "A key that was erased there returns, and a transaction that ended there now ends as its producer's next one does.");
        }

        return intact;
    }

    /// <summary>
    /// The checksum of a batch does not cover its base offset. So that is believed if a neighbour confirms it, or if it fits between its
    /// neighbours and other damage explains the checksum of the object.
    /// </summary>
    public static (byte[] Intact, List<LogRange> Lost) Salvage(LogObject stored, ReadOnlySpan<byte> bytes)
    {
        List<(int Position, int Bytes, LogRange Offsets)> found = FindBatches(bytes);
        bool hasOtherDamage = found.Sum(static batch => batch.Bytes) < stored.Bytes;
        List<byte> intact = [];
        List<LogRange> lost = [];
        long next = stored.BaseOffset;
        int nextPosition = 0;
        foreach ((int index, (int position, int size, LogRange offsets)) in found.Index())
        {
            long following = index + 1 < found.Count ? found[index + 1].Offsets.Start : stored.NextOffset;
            bool isConfirmed = offsets.Start == next || offsets.End == following || (hasOtherDamage && offsets.End < following);
            if (!isConfirmed || offsets.IsEmpty || offsets.Start < next || offsets.End > stored.NextOffset) continue;
            if (position > nextPosition && offsets.Start > next) lost.Add(new(next, offsets.Start));
            intact.AddRange(bytes.Slice(position, size));
            next = offsets.End;
            nextPosition = position + size;
        }

        if (next == stored.NextOffset) return ([.. intact], lost);
        return ([.. intact, .. BatchRewriting.Empty(stored.NextOffset)], [.. lost, new(next, stored.NextOffset)]);
    }

    /// <summary>The damage may be in a length, so the search for the next batch goes byte by byte.</summary>
    private static List<(int, int, LogRange)> FindBatches(ReadOnlySpan<byte> bytes)
    {
        List<(int, int, LogRange)> found = [];
        for (int position = 0; position < bytes.Length;)
        {
            bool isBatch = RecordBatchView.TryRead(bytes[position..], out RecordBatchView batch) == RecordBatchStatus.Ok
                && batch.Magic == 2 && batch.RecordCount - 1L <= batch.LastOffsetDelta && batch.IsCrcValid();
            if (isBatch) found.Add((position, batch.SizeInBytes, new(batch.BaseOffset, batch.NextOffset)));
            position += isBatch ? batch.SizeInBytes : 1;
        }

        return found;
    }
}
