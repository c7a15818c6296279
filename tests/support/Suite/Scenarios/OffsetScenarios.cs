namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>The committed offsets of groups.</summary>
internal static class OffsetScenarios
{
    public static IEnumerable<Check> Checks =>
    [
        .. Check.Versions(Feature.Commits, CommitAndFetch, ApiKey.OffsetCommit, ApiKey.OffsetFetch),
        .. Check.Versions(Feature.Commits, Delete, ApiKey.OffsetDelete),
    ];

    public static void Commit(Session session, string group, Topic topic, long offset, string memberId = "", int epoch = -1) =>
        session.Call(
            new OffsetCommitRequest
            {
                GroupId = group,
                MemberId = memberId,
                GenerationIdOrMemberEpoch = epoch,
                Topics =
                [
                    new()
                    {
                        Name = topic.Name,
                        TopicId = topic.Id,
                        Partitions =
                            [new() { CommittedOffset = offset, CommittedLeaderEpoch = topic.LeaderEpoch, CommittedMetadata = "note" }],
                    },
                ],
            },
            session.Coordinator(group));

    public static (long Offset, string? Metadata, int LeaderEpoch) Committed(
        Session session, string group, Topic topic, bool isStable = false)
    {
        bool isBatched = session.Version(ApiKey.OffsetFetch) >= 8;
        OffsetFetchRequest request = isBatched
            ? new()
            {
                Groups = [new() { GroupId = group, Topics = [new() { Name = topic.Name, TopicId = topic.Id, PartitionIndexes = [0] }] }],
            }
            : new() { GroupId = group, Topics = [new() { Name = topic.Name, PartitionIndexes = [0] }] };
        request.RequireStable = isStable;
        var response = session.Call(request, session.Coordinator(group));
        if (isBatched)
        {
            var batched = response.Groups.Single().Topics.Single().Partitions.Single();
            return (batched.CommittedOffset, batched.Metadata, batched.CommittedLeaderEpoch);
        }

        var partition = response.Topics.Single().Partitions.Single();
        return (partition.CommittedOffset, partition.Metadata, partition.CommittedLeaderEpoch);
    }

    private static void CommitAndFetch(Session session)
    {
        Topic topic = Topic.Create(session);
        string group = session.Target.NewName();
        bool hasEpoch = session.Version(ApiKey.OffsetCommit) >= 6 && session.Version(ApiKey.OffsetFetch) >= 5;
        session.Equal((-1, "", -1), Committed(session, group, topic));
        foreach (long offset in (long[])[7, 3])
        {
            Commit(session, group, topic, offset);
            session.Equal((offset, "note", hasEpoch ? topic.LeaderEpoch : -1), Committed(session, group, topic));
        }

        session.Refused(ErrorCode.UnknownMemberId, () => Commit(session, group, topic, 9, "stranger", 1));
    }

    private static void Delete(Session session)
    {
        Topic topic = Topic.Create(session);
        string group = session.Target.NewName();
        session.Refused(ErrorCode.GroupIdNotFound, DeleteOffset);
        Commit(session, group, topic, 7);
        DeleteOffset();
        session.Equal(-1, Committed(session, group, topic).Offset);

        void DeleteOffset() => session.Call(
            new OffsetDeleteRequest { GroupId = group, Topics = [new() { Name = topic.Name, Partitions = [new()] }] },
            session.Coordinator(group));
    }
}
