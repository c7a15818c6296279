using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Host;

/// <summary>Standard output on Windows. The stream of <see cref="Console"/> hides a closed pipe, so a consumer would never end.</summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsPipe
{
    private const int StandardOutput = -11;
    private const int PipeType = 3;

    /// <summary>Null unless standard output is a pipe.</summary>
    public static Stream? OpenOutput()
    {
        nint handle = GetStdHandle(StandardOutput);
        return GetFileType(handle) == PipeType
            ? new FileStream(new SafeFileHandle(handle, ownsHandle: false), FileAccess.Write, bufferSize: 0) : null;
    }

    [LibraryImport("kernel32")]
    private static partial nint GetStdHandle(int stream);

    [LibraryImport("kernel32")]
    private static partial int GetFileType(nint handle);
}
