namespace KafkaCompatBroker.WebConsole.Cluster;

internal static class Totals
{
    /// <summary>A sum that is not known when one of its parts is not.</summary>
    public static long? Total<T>(this IEnumerable<T> items, Func<T, long?> part) =>
        items.Aggregate((long?)0, (sum, item) => sum + part(item));
}
