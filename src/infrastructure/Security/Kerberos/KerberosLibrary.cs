using System.Runtime.InteropServices;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Security.Kerberos;

/// <summary>
/// The library of MIT Kerberos, which is loaded only when GSSAPI is configured. The built-in libraries of Windows and macOS cannot open a
/// keytab for each listener.
/// </summary>
public static partial class KerberosLibrary
{
    private const string ConfigVariable = "KRB5_CONFIG";

    private static readonly (string[] Files, string Package) Source =
        OperatingSystem.IsWindows() ? (["gssapi64.dll"], "MIT Kerberos for Windows, with its bin directory on the PATH")
        : OperatingSystem.IsMacOS() ? (["libgssapi_krb5.2.2.dylib", "/opt/homebrew/opt/krb5/lib/libgssapi_krb5.2.2.dylib",
            "/usr/local/opt/krb5/lib/libgssapi_krb5.2.2.dylib"], "the Homebrew package krb5")
        : (["libgssapi_krb5.so.2"], "the package libgssapi-krb5-2 or krb5-libs");

    /// <summary>The loaded library; 0 when it is not installed.</summary>
    internal static nint Handle => Source.Files
        .Select(static file => NativeLibrary.TryLoad(file, out nint handle) ? handle : 0).FirstOrDefault(static handle => handle != 0);

    /// <summary>Sets the file that replaces /etc/krb5.conf. As in Java, it applies to the whole process.</summary>
    public static void Configure(string file)
    {
        // .NET's own variables are a copy, which kinit gets and no native library sees.
        Environment.SetEnvironmentVariable(ConfigVariable, file);
        _ = OperatingSystem.IsWindows() ? SetWindowsVariable(ConfigVariable, file) : SetVariable(ConfigVariable, file, overwrites: 1);
    }

    /// <exception cref="BrokerConfigException">It is not installed.</exception>
    internal static void Require()
    {
        if (Handle == 0) throw new BrokerConfigException($"GSSAPI needs {Source.Files[0]}: install {Source.Package}.");
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetVariable(string name, string value, int overwrites);

    [LibraryImport("ucrtbase", EntryPoint = "_wputenv_s", StringMarshalling = StringMarshalling.Utf16)]
    private static partial int SetWindowsVariable(string name, string value);
}
