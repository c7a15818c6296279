using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;
using static KafkaCompatBroker.Testing.StoreContract;

namespace KafkaCompatBroker.Azure.Tests;

/// <summary>Opens stores with variables of their own, so that none finds an identity of the machine.</summary>
internal static class TestStores
{
    public const int BlockBytes = AzureSettings.BlockBytesLeast;
    public const string Sas = "sas.token=sv=1&se=2020-01-01T00%3A00%3A00Z&sig=hush";

    /// <param name="properties">NAME=VALUE with blanks between, and without storage.azure.</param>
    public static AzureSettings Settings(string url, string properties) => AzureSettings.Read(
        new Uri(url), Pairs(properties).ToDictionary(static pair => "storage.azure." + pair.Key, static pair => pair.Value)).Settings;

    public static AzureStore Open(string url, string properties, string variables = "", TimeProvider? time = null) =>
        new(Settings(url, $"upload.block.size={BlockBytes} {properties}"), Pairs(variables), time ?? TimeProvider.System);

    public static Dictionary<string, string> Pairs(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(static pair => pair.Split('=', 2)).ToDictionary(static pair => pair[0], static pair => pair[1]);

    public static Task<bool> PutAsync(this IObjectStore store, string key, int bytes) =>
        store.PutAsync(key, new MemoryContent(Bytes(bytes)), default);
}
