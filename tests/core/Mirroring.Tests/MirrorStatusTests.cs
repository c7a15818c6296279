using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Mirrors;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Tests;

/// <summary>The texts that 0.3.0 and 0.4.0 store in the metadata log and read back. Never change one here.</summary>
public sealed class MirrorStatusTests
{
    private const string JustComplete = "It has just become complete.";
    private const string Joining = "It is catching up, and the offsets of groups do not wait for it.";
    private const string Recover = "mirror run --recover TOPIC deletes the copy and begins it again.";
    private const string Held = "The offsets of these groups are held back: shop.";
    private const string Ahead = "The group shop is further here than at the source. If it was reset there, reset it here too.";
    private const string Deleted = "The source has deleted the topic. The copy is kept until you delete it.";
    private const string Compacted = "It was compacted for longer than its source, so promote compares all its records.";

    [Fact]
    public void Released_texts_are_read_and_written_unchanged()
    {
        (string Detail, MirrorStatus Status, MirrorState State)[] released =
        [
            ("", new(), MirrorState.Mirroring),
            (JustComplete, new() { IsJustComplete = true }, MirrorState.Mirroring),
            (Joining, new() { IsJoining = true }, MirrorState.Joining),
            (Compacted, new() { WasCompacted = true }, MirrorState.Mirroring),
            (Deleted, new() { Remarks = MirrorStatus.Deleted }, MirrorState.Mirroring),
            (Ahead, new() { Remarks = MirrorStatus.GroupAhead("shop") }, MirrorState.Mirroring),
            (Held, new() { Remarks = MirrorStatus.GroupsHeld("shop", null) }, MirrorState.Failing),
            ($"{Held} {Ahead}", new() { Remarks = $"{Held} {Ahead}" }, MirrorState.Failing),
            ($"{Joining} {Held}", new() { IsJoining = true, Remarks = Held }, MirrorState.Joining),
            ($"{Deleted} {Compacted}", new() { Remarks = Deleted, WasCompacted = true }, MirrorState.Mirroring),
            ($"{JustComplete} X. {Compacted}", new() { IsJustComplete = true, Remarks = "X.", WasCompacted = true }, MirrorState.Failing),
        ];

        Assert.All(released, each => Assert.Equal(
            each, (each.Status.ToDetail(), MirrorStatus.Parse(Note(each.Detail)), MirrorStatus.StateOf(Note(each.Detail)))));
    }

    [Fact]
    public void The_two_blanks_that_releases_write_between_flags_are_no_failure() =>
        Assert.Equal(new() { IsJustComplete = true, WasCompacted = true }, MirrorStatus.Parse(Note($"{JustComplete}  {Compacted}")));

    [Fact]
    public void Only_a_problem_of_the_topic_itself_needs_a_new_copy()
    {
        Assert.EndsWith(Recover, MirrorStatus.NewCopyNeeded("It differs."));
        Assert.True(MirrorStatus.Parse(Note($"It differs. {Recover} {Held}")).NeedsNewCopy);
        Assert.False(MirrorStatus.Parse(Note($"{Held} other: It differs. {Recover}")).NeedsNewCopy);
    }

    [Fact]
    public void Long_remarks_displace_no_flag()
    {
        string detail = new MirrorStatus { IsJoining = true, Remarks = new('x', 100_000), WasCompacted = true }.ToDetail();

        Assert.Equal(MirrorNote.DetailLengthMax, detail.Length);
        Assert.True(MirrorStatus.Parse(Note(detail)) is { IsJoining: true, WasCompacted: true });
    }

    private static MirrorData Note(string detail) =>
        new() { SourceKind = (sbyte)MirrorSourceKind.Cluster, CompleteAtMs = -1, Detail = detail };
}
