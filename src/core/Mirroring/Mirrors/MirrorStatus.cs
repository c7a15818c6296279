using System.Text.RegularExpressions;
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

/// <summary>
/// Reads and writes the detail of a mirror's note. Its sentences are a stored format: released commands recognize them, so none may change.
/// </summary>
public sealed record MirrorStatus
{
    /// <summary>The remark of a topic that the source has deleted, which is no failure.</summary>
    internal const string Deleted = "The source has deleted the topic. The copy is kept until you delete it.";

    private const string JustComplete = "It has just become complete.";
    private const string Joining = "It is catching up, and the offsets of groups do not wait for it.";
    private const string Recover = "mirror run --recover TOPIC deletes the copy and begins it again.";
    private const string Held = "The offsets of these groups are held back";
    private const string Compacted = "It was compacted for longer than its source, so promote compares all its records.";

    /// <summary>Set from a compacted topic's first complete cut until <see cref="MirrorSet.FirstCopyLeaseMs"/> has passed.</summary>
    public bool IsJustComplete { get; init; }

    public bool IsJoining { get; init; }

    /// <summary>The topic's own problems, then the groups that are held back, and last the groups that are ahead.</summary>
    public string Remarks { get; init; } = "";

    /// <summary>Whether the source has turned compaction off, so that the copy may have removed records that the source keeps.</summary>
    public bool WasCompacted { get; init; }

    /// <summary>The remark on held groups does not count, because it may quote the problem of another topic.</summary>
    public bool NeedsNewCopy => Remarks.Split(Held)[0].Contains(Recover, StringComparison.Ordinal);

    /// <summary>Whether the topic is complete, and its remarks only warn of groups that are ahead.</summary>
    public bool HasOnlyWarnings => Regex.IsMatch(Remarks, "^" + GroupAhead(@"\S+"));

    /// <summary>What the user is shown.</summary>
    public string Text => (this with { IsJustComplete = false }).ToDetail();

    public static MirrorStatus Parse(MirrorData note)
    {
        string rest = note.Detail;
        bool wasCompacted = !note.IsStopped && rest.EndsWith(Compacted, StringComparison.Ordinal);
        if (wasCompacted) rest = rest[..^Compacted.Length];
        bool isJustComplete = rest.StartsWith(JustComplete, StringComparison.Ordinal);
        bool isJoining = note.CompleteAtMs < 0 && rest.StartsWith(Joining, StringComparison.Ordinal);
        rest = rest[(isJustComplete ? JustComplete.Length : isJoining ? Joining.Length : 0)..];
        return new() { IsJustComplete = isJustComplete, IsJoining = isJoining, Remarks = rest.Trim(), WasCompacted = wasCompacted };
    }

    public static MirrorState StateOf(MirrorData note)
    {
        if (note.SourceKind != (sbyte)MirrorSourceKind.Cluster) return note.IsStopped ? MirrorState.Restored : MirrorState.Restoring;
        if (note.IsStopped) return MirrorState.Stopped;
        return Parse(note) switch
        {
            { IsJoining: true } => MirrorState.Joining,
            { Remarks: "" or Deleted } or { HasOnlyWarnings: true } => MirrorState.Mirroring,
            _ => MirrorState.Failing,
        };
    }

    /// <summary>Remarks that do not fit into a note are cut off.</summary>
    public string ToDetail()
    {
        string text = $"{(IsJustComplete ? JustComplete : IsJoining ? Joining : "")} {Remarks}".Trim();
        string end = WasCompacted ? $" {Compacted}" : "";
        return (text[..Math.Min(text.Length, MirrorNote.DetailLengthMax - end.Length)] + end).Trim();
    }

    internal static string NewCopyNeeded(string cause) =>
        $"{cause} The copy may have records that the source lacks, so save those first. {Recover}";

    internal static string GroupsHeld(string groups, string? cause) => $"{Held}: {groups}. {cause}".TrimEnd();

    internal static string GroupAhead(string group) =>
        $"The group {group} is further here than at the source. If it was reset there, reset it here too.";
}
