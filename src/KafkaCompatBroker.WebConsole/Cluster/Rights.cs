using System.Text.Json.Nodes;
using KafkaCompatBroker.Coordination.Security;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>What the cluster says that a visitor may do to something (KIP-430).</summary>
internal readonly record struct Rights(int Operations)
{
    public bool Has(AclOperation operation) => (Operations & (1 << (int)operation)) != 0;

    public JsonArray ToJson() => Enum.GetValues<AclOperation>().Where(Has).ToJson(static operation => operation.ToString());
}
