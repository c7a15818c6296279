using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Groups;

namespace KafkaCompatBroker.Coordinators.Tests.Groups.Offsets;

/// <summary>What a coordinator does by itself, so that a group skips no records.</summary>
public sealed class OffsetUpkeepTests
{
    private readonly ConsumerRun _run = new(new GroupSettings
    {
        ConsumerAssignmentIntervalMs = 0,
        InitialRebalanceDelayMs = 0,
        StreamsInitialRebalanceDelayMs = 0,
        OffsetsRetentionMs = 70_000,
        OffsetsRetentionCheckIntervalMs = 5_000,
    });

    public OffsetUpkeepTests() => _run.SetTopic("in", 1);

    [Theory]
    [InlineData("consumer")]
    [InlineData("classic")]
    [InlineData("streams")]
    public void A_subscribed_group_starts_added_partitions_at_their_first_record(string protocol)
    {
        _run.SetTopic("other", 1);
        if (protocol == "consumer") Join();
        else if (protocol == "classic") SyncClassic(JoinClassic());
        else new StreamsThread(_run, "m", "p").Beat();

        _run.SetTopic("in", 3);
        _run.SetTopic("other", 2);
        Assert.Equal(("", -1, 0, 0), (Stored(), Fetch(0), Fetch(1), Fetch(2)));

        CommitInTransaction(producerId: 1, partition: 0);
        _run.Settle();
        _run.Shell.Marker(1, isCommit: true);
        _run.Reload();
        Assert.Equal("in-0=9 in-1=0 in-2=0", Stored());
    }

    [Fact]
    public void A_group_whose_first_offset_is_still_in_a_transaction_counts_as_committing()
    {
        Join();
        CommitInTransaction(producerId: 1, partition: 0);

        _run.SetTopic("in", 2);
        _run.Shell.Marker(1, isCommit: true);

        Assert.Equal("in-0=9 in-1=0", Stored());
    }

    [Fact]
    public void A_group_keeps_its_start_when_it_changes_its_protocol_but_not_when_it_restarts()
    {
        JoinGroupResponse joined = JoinClassic();
        _run.Shell.Sync(new()
        {
            GroupId = "g",
            MemberId = joined.MemberId,
            GenerationId = joined.GenerationId,
            Assignments = [new() { MemberId = joined.MemberId, Assignment = (byte[])[0, 0, 0, 0, 0, 0, 255, 255, 255, 255] }],
        });
        _run.SetTopic("in", 2);

        Join();
        Assert.Equal((2, 0), (_run.Describe().Members.Length, Fetch(1)));

        _run.LeaveClassic(joined.MemberId);
        _run.Send(ConsumerRun.Leave("m"));
        new StreamsThread(_run, "m", "p").Beat();
        Assert.Equal(-1, Fetch(1));
    }

    [Fact]
    public void A_stopped_group_gets_offsets_only_in_the_topics_that_it_has_read()
    {
        _run.SetTopic("other", 1);
        JoinAndCommit();
        _run.Send(ConsumerRun.Leave("m"));

        _run.SetTopic("in", 2);
        _run.SetTopic("other", 2);

        Assert.Equal("in-0=1 in-1=0", Stored());
    }

    [Fact]
    public void A_classic_group_that_is_just_starting_again_counts_as_stopped()
    {
        _run.SetTopic("other", 1);
        JoinGroupResponse joined = JoinClassic();
        SyncClassic(joined);
        _run.Commit(joined.MemberId, joined.GenerationId, "in", 0);
        _run.LeaveClassic(joined.MemberId);
        _run.Settings = _run.Settings with { InitialRebalanceDelayMs = 3_000 };
        _run.JoinLater(ClassicJoin());

        _run.SetTopic("in", 2);
        _run.SetTopic("other", 2);

        Assert.Equal("in-0=1 in-1=0", Stored());
    }

    [Fact]
    public void A_running_group_gets_nothing_in_a_topic_that_it_has_left()
    {
        JoinAndCommit();
        _run.Send(ConsumerRun.Leave("m"));
        _run.Send(ConsumerRun.Join("n", "other"));

        _run.SetTopic("in", 2);

        Assert.Equal("in-0=1", Stored());
    }

    [Theory]
    [InlineData(false, "in-0=1")]
    [InlineData(true, "in-0=1 in-1=0")]
    public void A_group_without_a_protocol_gets_offsets_only_in_a_copied_topic(bool isCopied, string expected)
    {
        _run.Commit("", -1, "in", 0);
        if (isCopied)
        {
            MirrorNote note = new(new(MirrorSourceKind.Backup, "cluster", Uuid.One, "in"), 1, 1, IsStopped: true, "");
            var notes = OwnNotes.Of(_run.Image).Add(MirrorNotes.NameOf(_run.Image.Topic("in")!.Id), note.ToString());
            _run.Shell.Image = _run.Image with { Configs = _run.Image.Configs.SetItem(OwnNotes.Resource, notes) };
        }

        _run.SetTopic("in", 2);

        Assert.Equal(expected, Stored());
    }

    [Fact]
    public void A_refused_write_is_repeated_and_replaces_no_offset_that_exists_or_is_pending()
    {
        int epoch = Join();
        _run.FailsToAppend = true;
        _run.SetTopic("in", 5);
        Assert.Equal(("", 0), (Stored(), Fetch(1)));

        _run.FailsToAppend = false;
        _run.Commit("m", epoch, "in", 2);
        CommitInTransaction(producerId: 1, partition: 3);
        CommitInTransaction(producerId: 2, partition: 4);
        _run.Advance(2_000);
        _run.Shell.Marker(1, isCommit: true);
        _run.Shell.Marker(2, isCommit: false);
        _run.Advance(2_000);
        _run.Reload();

        Assert.Equal("in-1=0 in-2=1 in-3=9 in-4=0", Stored());
    }

    [Fact]
    public void Offsets_of_added_partitions_do_not_return_after_their_deletion()
    {
        JoinAndCommit();
        _run.Send(ConsumerRun.Leave("m"));
        _run.SetTopic("in", 2);

        Assert.Equal(ErrorCode.None, _run.Delete());
        _run.Commit("", -1, "in", 0);
        _run.Advance(2_000);

        Assert.Equal(("in-0=1", -1), (Stored(), Fetch(1)));
    }

    [Fact]
    public void An_idle_offset_outlasts_a_short_stop_but_not_a_long_one()
    {
        int epoch = JoinAndCommit();
        int lengthBefore = _run.LogLength;
        KeepAlive(epoch, 200_000);
        Assert.Equal(20, _run.LogLength - lengthBefore);
        _run.Send(ConsumerRun.Leave("m"));
        _run.Reload();

        _run.Advance(50_000);
        Assert.Equal("in-0=1", Stored());
        _run.Advance(25_000);
        Assert.Equal("", Stored());
    }

    [Fact]
    public void A_renewal_does_not_undo_an_open_transaction()
    {
        int epoch = JoinAndCommit();
        CommitInTransaction(producerId: 1, partition: 0);

        KeepAlive(epoch, 30_000);
        _run.Shell.Marker(1, isCommit: true);

        Assert.Equal("in-0=9", Stored());
    }

    [Fact]
    public void A_coordinator_that_missed_a_deletion_shows_no_offsets_of_the_former_topic()
    {
        JoinAndCommit();
        MetadataImage lagging = _run.Image;
        TopicImage former = lagging.Topic("in")!, created = former with { Id = new Uuid(7, 7) };
        _run.Shell.Image = lagging with
        {
            TopicsByName = lagging.TopicsByName.SetItem("in", created),
            TopicsById = lagging.TopicsById.Remove(former.Id).Add(created.Id, created),
        };
        _run.Reload();

        // The group is running, so it starts at the beginning of the new topic.
        Assert.Equal(0, Fetch(0));
        Assert.Empty(_run.Shell.Fetch("g").Topics);
        Assert.Empty(Assert.Single(_run.Call<IReadOnlyList<GroupProgress>>(_run.Shard.Progress)!).Offsets);

        // Nothing was deleted, because the metadata of a loading coordinator may be behind its log.
        _run.Shell.Image = lagging;
        _run.Reload();
        Assert.Equal(1, Fetch(0));
    }

    private static JoinGroupRequest ClassicJoin() => new()
    {
        GroupId = "g",
        GroupInstanceId = "i",
        SessionTimeoutMs = 10_000,
        RebalanceTimeoutMs = 10_000,
        ProtocolType = "consumer",

        // A subscription: version 0, the topic "in", no user data.
        Protocols = [new() { Name = "range", Metadata = (byte[])[0, 0, 0, 0, 0, 1, 0, 2, .. "in"u8, 255, 255, 255, 255] }],
    };

    private JoinGroupResponse JoinClassic() => _run.Join(ClassicJoin())!;

    private void SyncClassic(JoinGroupResponse joined) => Assert.Equal(
        ErrorCode.None, _run.Shell.Sync(new() { GroupId = "g", MemberId = joined.MemberId, GenerationId = joined.GenerationId })
            .RequiredResponse.ErrorCode);

    private int Join() => _run.Send(ConsumerRun.Join("m", "in")).MemberEpoch;

    private int JoinAndCommit()
    {
        int epoch = Join();
        Assert.Equal(ErrorCode.None, _run.Commit("m", epoch, "in", 0));
        return epoch;
    }

    private void KeepAlive(int epoch, int forMs)
    {
        for (int passedMs = 0; passedMs < forMs; passedMs += 5_000)
        {
            Assert.Equal(ErrorCode.None, _run.Send(ConsumerRun.Beat("m", epoch, (_run.Image.Topic("in")!.Id, [0]))).ErrorCode);
            _run.Advance(5_000);
        }
    }

    private void CommitInTransaction(long producerId, int partition) => _run.Shell.CommitInTransaction(new TxnOffsetCommitRequest
    {
        GroupId = "g",
        ProducerId = producerId,
        GenerationIdOrMemberEpoch = -1,
        Topics = [new() { Name = "in", Partitions = [new() { PartitionIndex = partition, CommittedOffset = 9 }] }],
    });

    private long Fetch(int partition) =>
        _run.Shell.Fetch("g", [new() { Name = "in", PartitionIndexes = [partition] }]).Topics[0].Partitions[0].CommittedOffset;

    private string Stored() => string.Join(' ', _run.Shell.Fetch("g").Topics.SelectMany(
        static topic => topic.Partitions,
        static (topic, partition) => $"{topic.Name}-{partition.PartitionIndex}={partition.CommittedOffset}").Order(StringComparer.Ordinal));
}
