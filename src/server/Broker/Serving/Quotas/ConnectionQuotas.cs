using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Serving.Quotas;

/// <summary>
/// Applies connection limits from this node's dynamic properties (KIP-226) and from IP quotas (KIP-612). Host names must be resolved, so
/// changes are applied on a pool thread, always from the newest image.
/// </summary>
/// <param name="report">Gets a line for each limit that is not in force, after every change.</param>
public sealed class ConnectionQuotas(
    BrokerConfig config, MetadataPublisher publisher, NetworkServer network, Action<IEnumerable<string>> report)
{
    private const string Rate = "connection_creation_rate";

    private readonly Lock _changing = new();
    private volatile MetadataImage _newest = MetadataImage.Empty;

    public void Start() => publisher.Subscribe(static _ => { }, (before, after, _) =>
    {
        if (ReferenceEquals(before.Configs, after.Configs) && ReferenceEquals(before.ClientQuotas, after.ClientQuotas)) return;
        _newest = after;
        Workers.Queue(static quotas => quotas.TakeOver(), this);
    });

    private void TakeOver()
    {
        lock (_changing)
        {
            MetadataImage image = _newest;
            NetworkOptions options = config.NetworkOptions(image.DynamicConfigsOf(config.NodeId));
            IReadOnlyList<string> unknown = network.ChangeLimits(options with
            {
                ConnectionsPerSecondOfAddressMax = RateOf(image, null) ?? int.MaxValue,
                ConnectionsPerSecondByAddress = image.ClientQuotas.Keys
                    .Where(static entity => entity.Parts is [("ip", not null)])
                    .Select(entity => (Address: entity.Parts[0].Name!, Rate: RateOf(image, entity.Parts[0].Name)))
                    .Where(static entry => entry.Rate is not null)
                    .ToDictionary(static entry => entry.Address, static entry => entry.Rate!.Value, StringComparer.Ordinal),
            });
            report(unknown.Select(host =>
                $"{(options.ConnectionsPerAddressOverrides.ContainsKey(host) ? "max.connections.per.ip.overrides" : Rate)} cannot be "
                + $"applied to {host}: node {config.NodeId} finds no address for that name"));
        }
    }

    private static int? RateOf(MetadataImage image, string? address) =>
        image.ClientQuotas.TryGetValue(new QuotaEntity([("ip", address)]), out var values) && values.TryGetValue(Rate, out double rate)
        && !double.IsNaN(rate) ? (int)Math.Max(0, rate) : null;
}
