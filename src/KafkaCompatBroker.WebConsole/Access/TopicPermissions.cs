using System.Net;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Security;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>Applies the ACLs of a topic to HTTP requests that do not become Kafka requests of their user.</summary>
internal static class TopicPermissions
{
    // While the node starts, its ACLs may be those of an old snapshot.
    public static bool IsAuthorized(this IConsoleNode node, Principal user, IPAddress host, AclOperation operation, string topic) =>
        node.Authorizer is not { } rules || rules.IsSuperUser(user.Text) || (node.IsRunning
            && rules.Decide(node.Image.AclIndex, user.Text, ClientAddress.Of(host), operation, AclResourceType.Topic, topic).IsAllowed);
}
