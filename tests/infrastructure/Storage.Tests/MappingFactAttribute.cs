using KafkaCompatBroker.Storage.Files;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>A test that needs mappings of temporary files.</summary>
internal sealed class MappingFactAttribute : FactAttribute
{
    private static readonly bool CanMap = Probe();

    public MappingFactAttribute(bool needsLoopDevice = false)
    {
        NeedsLoopDevice = needsLoopDevice;
        Skip = !CanMap ? "segments are not mapped on this system" : needsLoopDevice ? PowerCutDisk.Impossible : null;
    }

    public bool NeedsLoopDevice { get; }

    private static bool Probe()
    {
        using SafeFileHandle file = File.OpenHandle(Path.GetTempFileName(), options: FileOptions.DeleteOnClose);
        return NativeMapping.IsSafeFor(file);
    }
}
