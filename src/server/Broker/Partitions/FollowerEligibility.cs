using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>What the metadata says about a broker that fetches as a follower (KIP-841, KIP-903).</summary>
public enum FollowerEligibility
{
    /// <summary>The broker may join the ISR.</summary>
    Eligible,

    /// <summary>
    /// The broker is fenced or shutting down, or its current broker epoch is not known yet. It may fetch but not join the ISR.
    /// </summary>
    Ineligible,

    /// <summary>The broker has restarted since it sent the fetch.</summary>
    Outdated,
}

/// <summary>Finds the <see cref="FollowerEligibility"/> of a broker.</summary>
internal static class FollowerEligibilities
{
    public static FollowerEligibility Of(MetadataImage image, int brokerId, long brokerEpoch)
    {
        BrokerImage? broker = image.Brokers.GetValueOrDefault(brokerId);
        if (broker is not null && brokerEpoch != -1 && brokerEpoch < broker.Epoch) return FollowerEligibility.Outdated;
        return broker is { IsActive: true } && (brokerEpoch == -1 || brokerEpoch == broker.Epoch)
            ? FollowerEligibility.Eligible : FollowerEligibility.Ineligible;
    }
}
