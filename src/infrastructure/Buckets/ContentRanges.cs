using System.Net.Http.Headers;
using KafkaCompatBroker.ObjectStorage.Objects;

namespace KafkaCompatBroker.Buckets;

/// <summary>Callers take a short read for the end of the object, so a range that a proxy has changed must not reach them.</summary>
public static class ContentRanges
{
    /// <param name="header">Null if the response has the whole object.</param>
    /// <exception cref="ObjectStoreException">The response begins elsewhere, or ends before both the request and the object.</exception>
    public static void Check(string? header, long position, int length, string location, string key)
    {
        if (!(header ?? "bytes 0-").StartsWith($"bytes {position}-", StringComparison.Ordinal))
        {
            throw new ObjectStoreException(ObjectStoreError.Corrupt, $"{location} sent another range of {key} than was requested.");
        }

        if (ContentRangeHeaderValue.TryParse(header, out var sent) && sent.To + 1 < Math.Min(position + length, sent.Length ?? 0))
        {
            throw new ObjectStoreException(
                ObjectStoreError.Retriable, $"{location} sent only a part of the requested range of {key}. Does a proxy limit ranges?");
        }
    }
}
