using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Testing;

/// <summary>The file store of a test. tests/run runs the storage tests a second time with FILE_RULES=windows.</summary>
public static class TestFileStores
{
    public static bool HaveWindowsRules { get; } =
        OperatingSystem.IsWindows() || Environment.GetEnvironmentVariable("FILE_RULES") == "windows";

    public static IFileStore Open(string root) => HaveWindowsRules
        ? WindowsRulesFileStore.AsOnWindows(new LocalFileStore(root), WindowsFileStore.DefaultRetryTimeout)
        : new LocalFileStore(root);
}
