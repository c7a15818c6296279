namespace KafkaCompatBroker.Protocol.Messages;

/// <summary>All APIs of the protocol and the versions of their headers.</summary>
public static class ApiTable
{
    private const int FirstOwnKey = 20000;

    private static readonly ApiInfo?[] BySlot = [.. ApiTableEntries.ByKey, .. ApiTableEntries.Own];

    /// <summary>Every API of Apache Kafka that has messages, by key.</summary>
    public static IReadOnlyList<ApiInfo> All { get; } = [.. ApiTableEntries.ByKey.OfType<ApiInfo>()];

    /// <summary>The API of this key; null for a key that is unknown or was removed.</summary>
    public static ApiInfo? Find(ApiKey key) => SlotOf(key) is >= 0 and var slot ? BySlot[slot] : null;

    /// <summary>The length of an array that has an element for each API; see <see cref="SlotOf"/>.</summary>
    public static int SlotCount => BySlot.Length;

    /// <summary>Whether an API is one that Apache Kafka does not have. Only our own nodes and tools are offered these.</summary>
    public static bool IsOwn(ApiKey key) => (int)key >= FirstOwnKey;

    /// <summary>A small index for an API: for those of Apache Kafka the key, followed by our own. -1 for a key beyond both.</summary>
    public static int SlotOf(ApiKey key) => (uint)key < (uint)ApiTableEntries.ByKey.Length ? (int)key
        : (uint)((int)key - FirstOwnKey) < (uint)ApiTableEntries.Own.Length ? ApiTableEntries.ByKey.Length + (int)key - FirstOwnKey : -1;

    /// <summary>The key of an API that has messages, by its slot.</summary>
    public static ApiKey KeyAt(int slot) => BySlot[slot]!.Key;

    /// <summary>Version of the request header: 2 has tagged fields, 1 has a client id. Unknown APIs have 1.</summary>
    public static short RequestHeaderVersion(ApiKey key, short version) => IsFlexible(key, version) ? (short)2 : (short)1;

    /// <summary>Version of the response header: 1 has tagged fields.</summary>
    public static short ResponseHeaderVersion(ApiKey key, short version)
    {
        // KIP-511: a client that sends a version the broker does not support must still be able to read the response.
        return key != ApiKey.ApiVersions && IsFlexible(key, version) ? (short)1 : (short)0;
    }

    private static bool IsFlexible(ApiKey key, short version) => Find(key) is { } api && version >= api.FirstFlexibleVersion;
}
