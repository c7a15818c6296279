using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Confluent.Kafka;

namespace KafkaCompatBroker.Tests;

/// <summary>
/// Makes Confluent.Kafka use the librdkafka of its own package. Its first choice needs libsasl2.so.3, which Debian lacks; .NET then
/// searches the system and, where librdkafka-dev is installed, finds a much older library that lacks functions.
/// </summary>
internal static class PackagedLibrdkafka
{
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "It must run before the first client of any test, and no test owns that moment.")]
    internal static void Prefer()
    {
        if (OperatingSystem.IsLinux()) NativeLibrary.SetDllImportResolver(typeof(Library).Assembly, static (name, _, _) => Load(name));
    }

    // A failure is thrown, not returned: Confluent.Kafka then tries its next build, and .NET does not search the system.
    private static nint Load(string name)
    {
        if (!name.EndsWith("librdkafka", StringComparison.Ordinal)) return 0;
        string home = Path.GetDirectoryName(typeof(Library).Assembly.Location)!;
        string platform = $"linux-{RuntimeInformation.ProcessArchitecture}".ToLowerInvariant();
        string beside = Path.Combine(home, name + ".so");
        return NativeLibrary.Load(File.Exists(beside) ? beside : Path.Combine(home, "runtimes", platform, "native", name + ".so"));
    }
}
