using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>Collects the parts of a response whose sizes are known only once they are built, such as the offsets of groups.</summary>
internal static class ResponseParts
{
    // What a part is taken to need while it is being built.
    private const int PendingPartBytes = 1024 * 1024;

    /// <summary>Builds the parts, a bounded number at a time, and charges each. The results are in the order of the items.</summary>
    /// <param name="read">Builds one part; it must change nothing.</param>
    /// <param name="wireBytes">The size of a part in a version.</param>
    public static async Task<TPart[]> CollectAsync<TItem, TPart>(
        this RequestContext context, TItem[] items, Func<TItem, Task<TPart>> read, Func<TPart, short, int> wireBytes)
    {
        long pendingMax = (context.Memory?.BytesMax ?? long.MaxValue) / PendingPartBytes;
        var parts = new TPart[items.Length];
        Queue<Task<TPart>> pending = new();
        for (int done = 0; done < parts.Length; done++)
        {
            while (pending.Count == 0 || (done + pending.Count < items.Length && pending.Count < pendingMax && !pending.Peek().IsCompleted))
            {
                pending.Enqueue(read(items[done + pending.Count]));
            }

            parts[done] = await pending.Dequeue().WithoutHostPool();
            context.Memory?.Charge((long)wireBytes(parts[done], context.ApiVersion) * RequestCosts.ObjectBytesPerWireByte);
        }

        return parts;
    }
}
