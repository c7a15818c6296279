namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>A member's acknowledgement of a range of consecutive offsets.</summary>
/// <param name="First">First offset.</param>
/// <param name="Last">Last offset.</param>
/// <param name="Types">One <see cref="AcknowledgeType"/> for all of them, or one for each.</param>
public readonly record struct Acknowledgement(long First, long Last, sbyte[] Types)
{
    /// <summary>Whether the offset ranges are well formed and in order, and have known acknowledge types.</summary>
    /// <param name="all">The acknowledgements of one partition.</param>
    /// <param name="mayRenew">Whether the request announced renewals.</param>
    public static bool AreValid(IReadOnlyList<Acknowledgement> all, bool mayRenew)
    {
        sbyte highest = (sbyte)(mayRenew ? AcknowledgeType.Renew : AcknowledgeType.Reject);
        long before = -1;
        foreach ((long first, long last, sbyte[] types) in all)
        {
            if (first < 0 || first > last || first < before || last == long.MaxValue || types.Length == 0) return false;
            if (types.Length > 1 && types.Length != last - first + 1) return false;
            if (Array.Exists(types, type => type < 0 || type > highest)) return false;
            before = last;
        }

        return true;
    }
}
