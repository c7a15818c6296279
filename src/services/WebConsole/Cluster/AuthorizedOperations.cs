using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>The operations on a resource for which the user is authorized (KIP-430).</summary>
internal readonly record struct AuthorizedOperations(int Operations)
{
    public bool Has(AclOperation operation) => (Operations & (1 << (int)operation)) != 0;

    public JsonArray ToJson() => Enum.GetValues<AclOperation>().Where(Has).ToJson(static operation => operation.ToString());
}
