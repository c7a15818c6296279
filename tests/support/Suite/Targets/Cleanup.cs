namespace KafkaCompatBroker.Suite.Targets;

/// <summary>Deletes the topics and groups of a run. Transactional ids cannot be deleted; the cluster expires them.</summary>
internal static class Cleanup
{
    // Longer than the sessions of static members, which stay in their groups when they close.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    public static Check Check { get; } = new(Feature.Topics, "the topics and groups of this run are deleted", Run);

    private static void Run(Session session)
    {
        // Topics first: they hold the data, and a group that cannot be deleted must not keep them alive.
        session.Until(() =>
        {
            string[] topics = [.. session.Metadata(null).Topics.Select(topic => topic.Name!).Where(IsOfThisRun)];
            if (topics.Length > 0) Topic.Delete(session, topics);
            session.Same([], topics, "topics that are left");
        });
        session.Until(
            () =>
            {
                string[] groups = [.. session.Groups(new()).Select(group => group.GroupId).Where(IsOfThisRun)];
                foreach (string group in groups)
                {
                    session.Send(new DeleteGroupsRequest { GroupsNames = [group] }, session.Coordinator(group));
                }

                session.Same([], groups, "groups that are left");
            },
            Timeout);

        bool IsOfThisRun(string name) => name.StartsWith(session.Target.Prefix, StringComparison.Ordinal);
    }
}
