using System.Globalization;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Image;

/// <summary>What a broker reports of a log directory, from the best to the worst. The numbers are those of ReportReplicas.</summary>
public enum DirectoryCondition : sbyte
{
    Healthy = 0,

    /// <summary>It works again after a fault. Its replicas count as any others, but they are not preferred as leaders yet.</summary>
    OnProbation = 1,

    /// <summary>Writes hang, but not for long enough to give up anything. It takes over nothing from another broker.</summary>
    Hanging = 2,

    /// <summary>It refuses records for lack of space.</summary>
    Full = 3,

    /// <summary>It has completed no write for log.dir.stall.timeout.ms.</summary>
    Stalled = 4,
}

/// <summary>
/// The notes (<see cref="OwnNotes"/>) on log directories that are not healthy. A broker has at most one, of the form
/// <c>BROKER_EPOCH;OFFSET;DIRECTORY_ID=Condition,...</c>, and it counts only in that broker epoch.
/// </summary>
public static class DiskNotes
{
    public const string Prefix = "disk.";

    public static string NameOf(int brokerId) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{brokerId}");

    /// <summary>The note of a broker; null if all its directories are healthy.</summary>
    public static DiskNote? DiskNoteOf(this MetadataImage image, int brokerId)
    {
        if (OwnNotes.Of(image) is not { IsEmpty: false } notes || !notes.TryGetValue(NameOf(brokerId), out string? text)) return null;
        return DiskNote.Parse(text) is { } note && note.BrokerEpoch == image.Brokers.GetValueOrDefault(brokerId)?.Epoch ? note : null;
    }

    /// <summary>The condition of the worst directory of a broker.</summary>
    public static DirectoryCondition ConditionOf(this MetadataImage image, int brokerId) =>
        image.DiskNoteOf(brokerId)?.Worst ?? DirectoryCondition.Healthy;

    /// <summary>The condition of the directory of a replica; that of the broker's worst one if the directory is not known.</summary>
    public static DirectoryCondition ConditionOf(this MetadataImage image, int brokerId, PartitionImage partition)
    {
        if (image.DiskNoteOf(brokerId) is not { } note) return DirectoryCondition.Healthy;
        int at = Array.IndexOf(partition.Replicas, brokerId);
        bool isKnown = at >= 0 && at < partition.Directories.Length && !partition.Directories[at].IsReserved;
        return isKnown ? note.Directories.GetValueOrDefault(partition.Directories[at]) : note.Worst;
    }

    /// <summary>Whether writes complete in such a directory.</summary>
    public static bool IsWriting(this DirectoryCondition condition) => condition <= DirectoryCondition.OnProbation;

    /// <summary>Whether the leaders in such a directory should hand over.</summary>
    public static bool IsFaulty(this DirectoryCondition condition) => condition >= DirectoryCondition.Full;
}

/// <summary>The directories of one broker that are not healthy.</summary>
/// <param name="BrokerEpoch">The epoch of the broker that reported them.</param>
/// <param name="Offset">The offset in the metadata log at which the controller noted that one of them had stopped writing.</param>
/// <param name="Directories">Their conditions by directory id; never empty.</param>
public sealed record DiskNote(long BrokerEpoch, long Offset, Dictionary<Uuid, DirectoryCondition> Directories)
{
    public DirectoryCondition Worst => Directories.Values.Max();

    /// <summary>Null for a text that this release cannot read.</summary>
    public static DiskNote? Parse(string text)
    {
        if (text.Split(';') is not [var epoch, var offset, var list]
            || !long.TryParse(epoch, CultureInfo.InvariantCulture, out long brokerEpoch)
            || !long.TryParse(offset, CultureInfo.InvariantCulture, out long notedAt))
        {
            return null;
        }

        Dictionary<Uuid, DirectoryCondition> directories = [];
        foreach (string entry in list.Split(','))
        {
            if (entry.Split('=') is not [var id, var name] || !Uuid.TryParse(id, out Uuid directory)) return null;
            if (!Enum.TryParse(name, out DirectoryCondition condition)) return null;
            directories[directory] = condition;
        }

        return new DiskNote(brokerEpoch, notedAt, directories);
    }

    public override string ToString()
    {
        string list = string.Join(',', Directories.ToArray(static directory => $"{directory.Key}={directory.Value}"));
        return string.Create(CultureInfo.InvariantCulture, $"{BrokerEpoch};{Offset};{list}");
    }
}
