using System.Numerics;

namespace KafkaCompatBroker.WebConsole.Cluster;

internal static class Totals
{
    /// <summary>A sum that is not known when one of its parts is not.</summary>
    public static TNumber? Total<T, TNumber>(this IEnumerable<T> items, Func<T, TNumber?> part)
        where TNumber : struct, INumber<TNumber> => items.Aggregate((TNumber?)TNumber.Zero, (sum, item) => sum + part(item));
}
