using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;
using Quorum = KafkaCompatBroker.Protocol.Messages.DescribeQuorumResponse;

namespace KafkaCompatBroker.Tools.Cluster;

/// <summary>kafka-metadata-quorum.sh: describes the controller quorum and how far each member has replicated the metadata log.</summary>
internal static class MetadataQuorumTool
{
    private static readonly Option DryRun = new("dry-run", null, "Says only what would be done.");

    public static readonly SubcommandTable Commands = new(
        "kafka-metadata-quorum", [ClusterOptions.Server, ClusterOptions.Controller, ClusterOptions.Config],
        new Subcommand("describe", "Describe the metadata quorum info", [
            new("status", null, "A short summary."),
            new("replication", null, "A line for each node."),
            new("human-readable", null, "With --replication: times as 'ms ago'."),
        ], Describe),
        new Subcommand("add-controller", "Adds the controller whose properties --command-config has.", [DryRun], AddController),
        new Subcommand("remove-controller", "Removes a controller.", [
            new("controller-id", "Its node.id.") { Letter = 'i', IsRequired = true },
            new("controller-directory-id", "The id of its metadata directory.") { Letter = 'd', IsRequired = true },
            new("unregister", null, "Also takes it off the list of registered controllers."),
            DryRun,
        ], RemoveController));

    public static int Run(ToolContext context, string[] arguments) => Commands.Run(context, arguments);

    private static int Describe(ToolContext context, GivenOptions given)
    {
        if (given.Has("status") && given.Has("replication"))
        {
            throw new ToolFailure("Only one of --status or --replication should be specified with describe sub-command");
        }

        if (!given.Has("status") && !given.Has("replication"))
        {
            throw new ToolFailure("One of --status or --replication must be specified with describe sub-command");
        }

        if (given.Has("status") && given.Has("human-readable"))
        {
            throw new ToolFailure("The option --human-readable is only supported along with --replication");
        }

        using ClusterClient client = ClusterOptions.Connect(context, given, change: null);
        Quorum quorum = client.Call("describeMetadataQuorum", PartitionRequests.DescribeQuorum(), ResponseErrors.First);
        Quorum.PartitionData log = quorum.Topics[0].Partitions[0];
        Quorum.ReplicaState leader = log.CurrentVoters.FirstOrDefault(replica => replica.ReplicaId == log.LeaderId)
            ?? throw new ToolFailure($"The leader {log.LeaderId} is not among the voters.");
        if (given.Has("replication")) PrintReplication(context, log, leader, given.Has("human-readable"));
        else PrintStatus(context, client, quorum, log, leader);
        return 0;
    }

    private static void PrintStatus(
        ToolContext context, ClusterClient client, Quorum quorum, Quorum.PartitionData log, Quorum.ReplicaState leader)
    {
        string id = client.Describe().ClusterId;
        Quorum.ReplicaState last = log.CurrentVoters.MinBy(static replica => replica.LogEndOffset)!;
        long lagMs = ReferenceEquals(last, leader) ? 0
            : leader.LastCaughtUpTimestamp < 0 || last.LastCaughtUpTimestamp < 0 ? -1
            : leader.LastCaughtUpTimestamp - last.LastCaughtUpTimestamp;
        context.Out.WriteLine(
            $"ClusterId:              {id}\nLeaderId:               {log.LeaderId}\nLeaderEpoch:            {log.LeaderEpoch}\n"
            + $"HighWatermark:          {log.HighWatermark}\nMaxFollowerLag:         {leader.LogEndOffset - last.LogEndOffset}\n"
            + $"MaxFollowerLagTimeMs:   {lagMs}\nCurrentVoters:          {Nodes(quorum, log.CurrentVoters)}\n"
            + $"CurrentObservers:       {Nodes(quorum, log.Observers)}");
    }

    private static string Nodes(Quorum quorum, Quorum.ReplicaState[] replicas) => $"[{string.Join(", ", replicas.Select(replica =>
    {
        Quorum.Listener[] listeners = quorum.Nodes.FirstOrDefault(node => node.NodeId == replica.ReplicaId)?.Listeners ?? [];
        string directory = replica.ReplicaDirectoryId == Uuid.Zero ? "" : $", \"directoryId\": \"{replica.ReplicaDirectoryId}\"";
        string endpoints = listeners.Length == 0 ? ""
            : $", \"endpoints\": [{string.Join(", ", listeners.Select(static at => $"\"{at.Name}://{at.Host}:{at.Port}\""))}]";
        return $"{{\"id\": {replica.ReplicaId}{directory}{endpoints}}}";
    }))}]";

    private static void PrintReplication(ToolContext context, Quorum.PartitionData log, Quorum.ReplicaState leader, bool isForPeople)
    {
        long wallClockMs = context.WallClockMs;
        TextTable table = new(
            new("NodeId", 0), new("DirectoryId", 0), new("LogEndOffset", 0), new("Lag", 0), new("LastFetchTimestamp", 0),
            new("LastCaughtUpTimestamp", 0), new("Status", 0));
        Add([leader], "Leader");
        Add(log.CurrentVoters.Where(replica => replica.ReplicaId != log.LeaderId), "Follower");
        Add(log.Observers, "Observer");
        table.WriteWithTabs(context);

        void Add(IEnumerable<Quorum.ReplicaState> nodes, string status)
        {
            foreach (Quorum.ReplicaState node in nodes)
            {
                table.Add(
                    $"{node.ReplicaId}", $"{node.ReplicaDirectoryId}", $"{node.LogEndOffset}", $"{leader.LogEndOffset - node.LogEndOffset}",
                    Time(node.LastFetchTimestamp), Time(node.LastCaughtUpTimestamp), status);
            }
        }

        string Time(long ms) => ms >= 0 && isForPeople ? $"{wallClockMs - ms} ms ago" : $"{ms}";
    }

    private static int AddController(ToolContext context, GivenOptions given)
    {
        string file = given.Value(ClusterOptions.Config.Name) ?? throw new ToolFailure(
            "You must supply the configuration file of the controller you are adding when using add-controller.");
        JoiningController joining = JoiningController.Read(ClientProperties.Read(context, file));
        string places =
            string.Join(", ", joining.Listeners.Select(static listener => $"{listener.Name}://{listener.Host}:{listener.Port}"));
        string text = $"controller {joining.Id} with directory id {joining.DirectoryId} and endpoints: {places}";
        using ClusterClient client = ClusterOptions.Connect(context, given, given.Has(DryRun.Name) ? null : $"add controller {joining.Id}");
        if (!given.Has("dry-run"))
        {
            AddRaftVoterRequest request = new()
            {
                TimeoutMs = client.Settings.RequestTimeoutMs,
                ClusterId = null,
                VoterId = joining.Id,
                VoterDirectoryId = joining.DirectoryId,
                Listeners = joining.Listeners,
            };
            client.Call("addRaftVoter", request, static response => (response.ErrorCode, response.ErrorMessage));
        }

        context.Out.WriteLine(given.Has("dry-run") ? $"DRY RUN of adding {text}" : $"Added {text}");
        return 0;
    }

    private static int RemoveController(ToolContext context, GivenOptions given)
    {
        int id = given.Int("controller-id")!.Value;
        if (id < 0) throw new ToolFailure($"Invalid negative --controller-id: {id}");
        string directory = given.Value("controller-directory-id")!;
        if (!Uuid.TryParse(directory, out Uuid directoryId))
        {
            throw new ToolFailure($"Failed to parse --controller-directory-id: {directory}");
        }

        using ClusterClient client = ClusterOptions.Connect(context, given, given.Has(DryRun.Name) ? null : $"remove controller {id}");
        if (given.Has("dry-run"))
        {
            context.Out.WriteLine($"DRY RUN of removing  KRaft controller {id} with directory id {directoryId}");
            if (given.Has("unregister")) context.Out.WriteLine($"DRY RUN of unregistering KRaft controller {id}");
            return 0;
        }

        client.Call(
            "removeRaftVoter", new RemoveRaftVoterRequest { ClusterId = null, VoterId = id, VoterDirectoryId = directoryId },
            static response => (response.ErrorCode, response.ErrorMessage));
        context.Out.WriteLine($"Removed  KRaft controller {id} with directory id {directoryId}");
        if (!given.Has("unregister")) return 0;
        ClusterTool.UnregisterController(client, id);
        context.Out.WriteLine($"Unregistered KRaft controller {id}");
        return 0;
    }
}
