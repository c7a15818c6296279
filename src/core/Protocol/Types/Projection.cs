namespace KafkaCompatBroker.Protocol.Types;

/// <summary>
/// Builds the arrays of messages and records. It replaces <c>[.. source.Select(selector)]</c>, which allocates an iterator and a list,
/// and adds about 7 KB of LINQ's types for each element type to the memory of the native executable.
/// </summary>
public static class Projection
{
    private const int FirstCapacity = 4;

    /// <summary>The results of the selector for each element, in order.</summary>
    public static TResult[] ToArray<TSource, TResult>(this TSource[] source, Func<TSource, TResult> selector)
    {
        var results = new TResult[source.Length];
        for (int index = 0; index < source.Length; index++) results[index] = selector(source[index]);
        return results;
    }

    /// <summary>The results of the selector for each element, in order. The source is enumerated once.</summary>
    public static TResult[] ToArray<TSource, TResult>(this IEnumerable<TSource> source, Func<TSource, TResult> selector)
    {
        var results = new TResult[source is IReadOnlyCollection<TSource> known ? known.Count : 0];
        int count = 0;
        foreach (TSource element in source)
        {
            if (count == results.Length) Array.Resize(ref results, Math.Max(FirstCapacity, 2 * count));
            results[count++] = selector(element);
        }

        Array.Resize(ref results, count);
        return results;
    }

    /// <summary>The results of the selector for each element and its index, in order.</summary>
    public static TResult[] ToArray<TSource, TResult>(this IEnumerable<TSource> source, Func<TSource, int, TResult> selector)
    {
        int index = 0;
        return source.ToArray(element => selector(element, index++));
    }
}
