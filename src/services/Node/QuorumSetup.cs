using KafkaCompatBroker.Broker.Membership;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Quorum;

namespace KafkaCompatBroker.Node;

/// <summary>Opens what a node needs to join the quorum. What its operator can correct is a <see cref="BrokerStartException"/>.</summary>
internal static class QuorumSetup
{
    public static QuorumEndpoints ReadEndpoints(NodeContext node) => OpenOrFailStartup(() => new QuorumEndpoints(
        QuorumAddresses.ParseVoters(node.Config.QuorumVoters), node.Config.QuorumBootstrapServers, node.Config.ControllerListener,
        node.Protection.ForControllerConnections(), node.Config.Link)
    { Faults = node.Observation.Peers });

    public static MetadataLog OpenMetadataLog(NodeContext node, NodeDirectories directories) => OpenOrFailStartup(() =>
    {
        MetadataLogOptions options = MetadataLogOptions.From(node.Config.Values, directories.Metadata.Id) with
        {
            Scrub = node.Config.Damage is { IsScrubEnabled: true } scrub ? new(scrub.ScrubPeriodMs, scrub.ScrubBytesPerSecondMax) : null,
        };
        return MetadataLog.Open(
            options, directories.Logs, directories.Metadata, node.Time, node.Loggers.CreateLogger(MetadataLog.LogCategory));
    });

    private static T OpenOrFailStartup<T>(Func<T> open)
    {
        try
        {
            return open();
        }
        catch (Exception cause) when (cause is FormatException or IOException or QuorumException)
        {
            throw new BrokerStartException(cause.Message, cause);
        }
    }
}
