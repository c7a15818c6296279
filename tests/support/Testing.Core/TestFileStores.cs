using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Testing;

/// <summary>
/// The file store of a test. It maps even the smallest reads, so that tests with little data use mappings. tests/run runs the storage tests
/// again with FILE_RULES=calls, which maps nothing, and with FILE_RULES=windows.
/// </summary>
public static class TestFileStores
{
    private static readonly string? Rules = Environment.GetEnvironmentVariable("FILE_RULES");

    private static readonly MappingBudget? Mappings =
        Rules == "calls" ? null : new(4_096, 1024 * 1024 * 1024, TimeProvider.System) { RecordBytesMin = 1 };

    public static bool HaveWindowsRules { get; } = OperatingSystem.IsWindows() || Rules == "windows";

    public static IFileStore Open(string root) => HaveWindowsRules
        ? WindowsRulesFileStore.AsOnWindows(new LocalFileStore(root), WindowsFileStore.DefaultRetryTimeout)
        : new LocalFileStore(root) { Mappings = Mappings };
}
