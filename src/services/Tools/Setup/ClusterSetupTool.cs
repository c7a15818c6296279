using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>The commands of kafka-broker cluster.</summary>
internal static class ClusterSetupTool
{
    public static CommandGroup Commands { get; } = new(
        "cluster", ClusterInit.Command, ClusterAdd.Command, ClusterConfig.Command, ClusterRenew.Command, ClientTrust.Command,
        LocalCluster.Command);
}
