using KafkaCompatBroker.Metadata.Image;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>What the note of a copied topic means.</summary>
public enum MirrorState
{
    Mirroring,

    /// <summary>It was added to a complete mirror and has not caught up, so the offsets of groups do not wait for it.</summary>
    Joining,
    Failing,
    Stopped,
    Restoring,
    Restored,
}

public static class MirrorStates
{
    /// <summary>A note stores <see cref="MirrorState.Joining"/> as this beginning of its detail, which older releases show too.</summary>
    public const string JoiningDetail = "It is catching up, and the offsets of groups do not wait for it.";

    public static MirrorState Of(MirrorData note) =>
        note.SourceKind != (sbyte)MirrorSourceKind.Cluster ? (note.IsStopped ? MirrorState.Restored : MirrorState.Restoring)
        : note.IsStopped ? MirrorState.Stopped
        : note.CompleteAtMs < 0 && note.Detail.StartsWith(JoiningDetail, StringComparison.Ordinal) ? MirrorState.Joining
        : note.Detail == "" ? MirrorState.Mirroring
        : MirrorState.Failing;
}
