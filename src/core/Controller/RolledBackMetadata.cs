using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>How the controller knows that its metadata is older than what the brokers have run with.</summary>
public enum RollbackEvidence
{
    None,

    /// <summary>Its log is shorter than it once was, or a broker knows a registration or other records that the log lacks.</summary>
    MissingRecords,

    /// <summary>An operator has said so. The logs of partitions may then have been restored too.</summary>
    Declared,
}

/// <summary>
/// After a rollback, a member of the ISR may have fallen behind long ago, and any other may have led alone. So a partition gives up its
/// leader, ISR and ELR, and <see cref="UncleanRecovery"/> compares the logs.
/// </summary>
internal static class RolledBackMetadata
{
    /// <summary>The records for a controller that knows of the rollback when it becomes active.</summary>
    public static IEnumerable<IMessage> AtActivation(ControllerContext context, RollbackEvidence evidence)
    {
        MetadataImage image = context.Image;
        if (evidence == RollbackEvidence.None || image.MetadataVersion == 0) yield break;

        bool isDeclared = evidence == RollbackEvidence.Declared;
        if (isDeclared)
        {
            RestoredMetadataNote note = new(image.Offset, (long)context.NewTopicId().High | 1);
            yield return OwnNotes.Record(RestoredMetadataNote.Name, note.ToString());
        }

        foreach (TopicImage topic in image.TopicsByName.Values.OrderBy(static topic => topic.Name, StringComparer.Ordinal))
        {
            foreach ((int index, PartitionImage partition) in topic.Partitions.Index())
            {
                // The brokers of an empty ISR were stopped. If one has run since, its registration will show that.
                if (!isDeclared && partition.Isr.Length == 0) continue;
                if (GiveUpIsr(image, topic, index, evidence) is { } record) yield return record;
            }
        }
    }

    /// <summary>Null if the logs cannot be compared. The older ISR then counts, as in Apache Kafka.</summary>
    public static PartitionChangeRecord? GiveUpIsr(MetadataImage image, TopicImage topic, int index, RollbackEvidence evidence)
    {
        PartitionImage before = topic.Partitions[index];
        int[] candidates = evidence == RollbackEvidence.Declared
            ? before.Replicas : [.. before.Isr.Union(before.EligibleLeaderReplicas).Union(before.LastKnownElr)];
        bool canCompare = image.HasEligibleLeaderReplicas
            && image.Controllers.Keys.All(image.IsOwnController) && before.Replicas.Length > 1 && candidates.All(image.IsOwnBroker);
        return !canCompare ? null : new()
        {
            TopicId = topic.Id,
            PartitionId = index,
            Leader = PartitionImage.NoLeader,
            Isr = [],
            EligibleLeaderReplicas = [],
            LastKnownElr = candidates,
        };
    }

    /// <summary>Whether an operator has declared a rollback whose elections are not all over.</summary>
    public static bool IsDeclared(MetadataImage image) => RestoredMetadataNote.Of(image) is not null;

    /// <summary>Removes the note of a declared rollback once every partition has had its election.</summary>
    public static IReadOnlyList<IMessage> EndDeclaration(MetadataImage image) =>
        IsDeclared(image) && !image.TopicsById.Values.Any(static topic => topic.Partitions.Any(static each => each.IsLastLeaderUnknown))
            ? [OwnNotes.Record(RestoredMetadataNote.Name, null)] : [];
}
