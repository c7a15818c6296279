using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// Logs an error when the metadata has ACLs or SCRAM users that this node's properties do not put into effect. The usual cause is a start
/// with the default properties file, after which the node serves its data to everybody.
/// </summary>
internal sealed partial class UnusedSecurity(BrokerConfig config, MetadataPublisher publisher, ILogger logger)
{
    private bool _isDoneWithAcls = !string.IsNullOrWhiteSpace(config.Values.Get(SecurityDefinitions.AuthorizerClassName));

    // A controller may start before it has read the ACLs, so they are checked with every image.
    public NodeService CreateService() =>
        NodeService.Of("unused security", () => publisher.Subscribe(CheckAtStart, (_, image, _) => CheckAcls(image)), static () => { });

    // Users are checked only at the start, because they are created before a running cluster gets its first SASL listener.
    private void CheckAtStart(MetadataImage image)
    {
        CheckAcls(image);
        if (config.IsBroker && !image.ScramCredentials.IsEmpty && !config.Listeners.Any(static listener => listener.HasSasl))
        {
            UsersUnused(logger);
        }
    }

    private void CheckAcls(MetadataImage image)
    {
        if (_isDoneWithAcls || image.Acls.IsEmpty) return;
        _isDoneWithAcls = true;
        AclsUnused(logger);
    }

    [LoggerMessage(7310, LogLevel.Error,
        "The cluster has ACLs, but this node has no authorizer.class.name: it allows every request of every client. "
        + "Check that it was started with your properties file.")]
    private static partial void AclsUnused(ILogger logger);

    [LoggerMessage(7311, LogLevel.Error,
        "The cluster has SCRAM users, but this node has no SASL listener: it asks no client for a password. "
        + "Check that it was started with your properties file.")]
    private static partial void UsersUnused(ILogger logger);
}
