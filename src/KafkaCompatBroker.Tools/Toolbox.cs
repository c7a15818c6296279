using KafkaCompatBroker.Client;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.Cluster;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Configs;
using KafkaCompatBroker.Tools.Doctor;
using KafkaCompatBroker.Tools.Groups;
using KafkaCompatBroker.Tools.Logs;
using KafkaCompatBroker.Tools.Machines;
using KafkaCompatBroker.Tools.Measuring;
using KafkaCompatBroker.Tools.Mirrors;
using KafkaCompatBroker.Tools.Reassignment;
using KafkaCompatBroker.Tools.Records;
using KafkaCompatBroker.Tools.Security;
using KafkaCompatBroker.Tools.Setup;
using KafkaCompatBroker.Tools.Topics;
using KafkaCompatBroker.Tools.Transactions;

namespace KafkaCompatBroker.Tools;

/// <summary>Apache Kafka's command-line tools by their names: "topics" is kafka-topics.sh.</summary>
public static class Toolbox
{
    internal const string KafkaVersion = "4.4.0";

    // What Apache Kafka prints when it does not know the commit that it was built from.
    internal const string KafkaCommit = "unknown";

    /// <summary>Runs one tool; null when there is none of this name, else its exit code.</summary>
    public static int? Run(string name, string[] arguments, Func<ToolContext> surroundings)
    {
        if (Find(name) is not { } tool) return null;
        using ToolContext context = surroundings();
        try
        {
            return tool(context, arguments);
        }
        catch (UsageException refusal)
        {
            context.Out.Flush();
            context.Error.WriteLine(refusal.Message);
            context.Error.Write(refusal.Options.Help());
        }
        catch (VersionWantedException)
        {
            context.Out.WriteLine(KafkaVersion);
            return 0;
        }
        catch (Exception problem) when (ToolFailure.Covers(problem))
        {
            context.Out.Flush();
            context.Error.WriteLine(KafkaErrors.WithName(problem));
        }

        return 1;
    }

    // kafka-cluster.sh has this name too, and other commands.
    private static int RunCluster(ToolContext context, string[] arguments)
    {
        if (ClusterSetupTool.Commands.Has(arguments)) return ClusterSetupTool.Commands.Run(context, arguments);
        int exitCode = ClusterTool.Run(context, arguments);
        if (arguments is ["--help" or "-h"]) context.Out.WriteLine($"\n{ClusterSetupTool.Commands.Summary}");
        return exitCode;
    }

    private static Func<ToolContext, string[], int>? Find(string name) => name switch
    {
        "topics" => TopicsTool.Run,
        "console-producer" => ConsoleProducerTool.Run,
        "console-consumer" => ConsoleConsumerTool.Run,
        "get-offsets" => GetOffsetsTool.Run,
        "groups" => GroupsTool.Run,
        "consumer-groups" => ConsumerGroupsTool.Run,
        "configs" => ConfigsTool.Run,
        "broker-api-versions" => BrokerApiVersionsTool.Run,
        "cluster" => RunCluster,
        "features" => FeaturesTool.Run,
        "metadata-quorum" => MetadataQuorumTool.Run,
        "log-dirs" => LogDirsTool.Run,
        "delete-records" => DeleteRecordsTool.Run,
        "leader-election" => LeaderElectionTool.Run,
        "transactions" => TransactionsTool.Run,
        "acls" => AclsTool.Run,
        "dump-log" => DumpLogTool.Run,
        "reassign-partitions" => ReassignPartitionsTool.Run,
        "client-metrics" => ClientMetricsTool.Run,
        "producer-perf-test" => ProducerPerfTool.Run,
        "consumer-perf-test" => ConsumerPerfTool.Run,
        "verifiable-producer" => VerifiableProducerTool.Run,
        "jmx" => JmxTool.Run,
        "e2e-latency" => EndToEndLatencyTool.Run,
        "share-groups" => ShareGroupsTool.Run,
        "streams-groups" => StreamsGroupsTool.Run,
        "streams-application-reset" => StreamsResetTool.Run,
        "delegation-tokens" => DelegationTokensTool.Run,
        "console-share-consumer" => ConsoleShareConsumerTool.Run,
        "verifiable-consumer" => VerifiableConsumerTool.Run,
        "verifiable-share-consumer" => VerifiableShareConsumerTool.Run,
        "share-consumer-perf-test" => ShareConsumerPerfTool.Run,
        "replica-verification" => ReplicaVerificationTool.Run,
        "metadata-shell" => MetadataShellTool.Run,
        "doctor" => DoctorTool.Commands.Run,
        "login" => LoginTool.Commands.Run,
        "logout" => LogoutTool.Commands.Run,
        "whoami" => WhoAmITool.Commands.Run,
        "nodes" => NodesTool.Commands.Run,
        "user" => UserTool.Commands.Run,
        "recover" => RecoverTool.Commands.Run,
        "balance" => BalanceTool.Commands.Run,
        "backup" => BackupTool.Commands.Run,
        "restore" => RestoreTool.Commands.Run,
        "mirror" => MirrorTool.Commands.Run,
        _ => null,
    };
}
