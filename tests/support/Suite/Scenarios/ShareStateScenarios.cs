namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>The requests that brokers send to the coordinator of the state of share groups.</summary>
internal static class ShareStateScenarios
{
    private const sbyte Acknowledged = 2;

    public static IEnumerable<Check> Checks => Check.Versions(
        Feature.ShareGroups, WriteAndRead, ApiKey.InitializeShareGroupState, ApiKey.WriteShareGroupState, ApiKey.ReadShareGroupState,
        ApiKey.ReadShareGroupStateSummary, ApiKey.DeleteShareGroupState);

    private static void WriteAndRead(Session session)
    {
        session.RequireFeature("share.version", 1);
        Topic topic = Topic.Create(session);
        string group = session.Target.NewName();
        Route coordinator = session.Coordinator($"{group}:{topic.Id}:0", ClusterRequests.ShareKey);
        session.Until(() => session.Call(
            new InitializeShareGroupStateRequest
            {
                GroupId = group,
                Topics = [new() { TopicId = topic.Id, Partitions = [new() { StateEpoch = 2, StartOffset = 5 }] }],
            },
            coordinator));
        session.Equal((2, 5L), (Summary().StateEpoch, Summary().StartOffset));

        Write(stateEpoch: 2);
        session.Refused(ErrorCode.FencedStateEpoch, () => Write(stateEpoch: 1));
        var state = session.Call(
            new ReadShareGroupStateRequest { GroupId = group, Topics = [new() { TopicId = topic.Id, Partitions = [new()] }] }, coordinator)
            .Results.Single().Partitions.Single();
        session.Equal(6, state.StartOffset);
        session.Same(
            [(7L, 8L, Acknowledged)], state.StateBatches.Select(batch => (batch.FirstOffset, batch.LastOffset, batch.DeliveryState)));
        bool counts = session.Version(ApiKey.WriteShareGroupState) >= 1 && session.Version(ApiKey.ReadShareGroupStateSummary) >= 1;
        session.Equal((6L, counts ? 2 : -1), (Summary().StartOffset, Summary().DeliveryCompleteCount));

        session.Call(
            new DeleteShareGroupStateRequest { GroupId = group, Topics = [new() { TopicId = topic.Id, Partitions = [new()] }] },
            coordinator);
        session.Equal(-1, Summary().StartOffset);

        ReadShareGroupStateSummaryResponse.PartitionResult Summary() =>
            session.Call(
                new ReadShareGroupStateSummaryRequest { GroupId = group, Topics = [new() { TopicId = topic.Id, Partitions = [new()] }] },
                coordinator)
            .Results.Single().Partitions.Single();

        void Write(int stateEpoch)
        {
            WriteShareGroupStateRequest.PartitionData partition = new()
            {
                StateEpoch = stateEpoch,
                StartOffset = 6,
                DeliveryCompleteCount = 2,
                StateBatches = [new() { FirstOffset = 7, LastOffset = 8, DeliveryState = Acknowledged, DeliveryCount = 1 }],
            };
            session.Call(
                new WriteShareGroupStateRequest { GroupId = group, Topics = [new() { TopicId = topic.Id, Partitions = [partition] }] },
                coordinator);
        }
    }
}
