using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Tidy.Tests;

/// <summary>The wall clock steps, so a node measures durations with MonotonicMs. tests/proofs/clock-steps/run tries that out.</summary>
public sealed partial class ClockTests
{
    // Add a file only if its time is stored, shown, or compared with a time from another machine.
    private static readonly string[] ReadersOfWallClock =
    [
        "AuditWriter", "BrokerRole", "ClientAssertion", "ClusterMetricsRoute", "CommittedReads", "ConsoleLog", "ControllerRole",
        "DeadLetterQueue", "DirectoryScrub", "HangingTransactions", "HostedReplica", "IConsoleNode", "JolokiaRoutes", "LocalClient",
        "LogDeletions", "LogStore", "MarkerWriter", "MetadataLog", "MirrorMetrics", "MskLogin", "NodeDirectories", "NodeDoctor",
        "NodeProtection", "GroupLag", "PartitionHost", "PeerTrust", "PeriodicControllerTasks", "ProcessMetrics", "Program", "QuorumClock",
        "RaftLogAdapter", "RecentWarnings", "ReplicaFetcherContext", "ReplicaMoves", "ReplicaRepair", "RequestDispatcher", "RequestTrace",
        "SaslListener", "SaslServerAuthenticator", "SchemasTopic", "ServerCertificate", "ShardTerm", "SharedPartition", "SnapshotWriter",
        "TieringContext", "TlsStores", "TokenFiles", "TokenHolder", "TokenIssuer", "TokenRequest", "TopicWriter", "WithdrawnLogStarts",
    ];

    private static IEnumerable<SourceFile> NodeSources =>
        Repository.ProductSources.Except(Repository.SourcesOf("Tools", "Formatting", "Aspire"));

    [Fact]
    public void Only_known_files_read_the_wall_clock() => Assert.Empty(
        from file in NodeSources
        where WallClock().IsMatch(file.Text) && !ReadersOfWallClock.Contains(Path.GetFileNameWithoutExtension(file.Path))
        select file.Path);

    [Fact]
    public void No_deadline_is_made_from_a_wall_clock_that_is_handed_on() => Assert.Empty(
        from file in NodeSources
        from deadline in WallClockDeadline().Matches(file.Text)
        select $"{file.Path}: {deadline.Value}");

    [GeneratedRegex(@"UtcNow|GetLocalNow|DateTime(Offset)?\.Now\b")]
    private static partial Regex WallClock();

    [GeneratedRegex(@"\b([cC]ontext|[nN]ode|step)\.WallClockMs ([<>]=? [\w.]+ )?\+ [\w.]+")]
    private static partial Regex WallClockDeadline();
}
