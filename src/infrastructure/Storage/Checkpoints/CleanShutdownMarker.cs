using System.Globalization;
using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>
/// .kafka_cleanshutdown: records that every log in the directory was closed cleanly, and the broker epoch at that time (KIP-966). It is
/// deleted before loading.
/// </summary>
public static class CleanShutdownMarker
{
    public const string FileName = ".kafka_cleanshutdown";

    /// <summary>The broker epoch in the marker; -1 when it does not say, and null without a marker.</summary>
    public static long? ReadEpoch(IFileStore store) =>
        store.ReadAll(Path.Combine(store.Root, FileName)) is { } text ? ReadEpoch(text) : null;

    public static void Delete(IFileStore store)
    {
        store.Delete(Path.Combine(store.Root, FileName));
        store.SyncDirectory(store.Root);
    }

    public static void Write(IFileStore store, long brokerEpoch)
    {
        string text = string.Create(CultureInfo.InvariantCulture, $"{{\"version\":0,\"brokerEpoch\":{brokerEpoch}}}");
        store.Replace(Path.Combine(store.Root, FileName), Encoding.UTF8.GetBytes(text), durable: true);
    }

    private static long ReadEpoch(byte[] content)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(content);
            return document.RootElement.ValueKind == JsonValueKind.Object
                && document.RootElement.TryGetProperty("brokerEpoch", out JsonElement epoch)
                && epoch.TryGetInt64(out long value) ? value : -1;
        }
        catch (JsonException)
        {
            // Older releases leave the marker empty.
            return -1;
        }
    }
}
