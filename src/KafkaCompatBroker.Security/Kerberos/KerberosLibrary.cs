using System.Runtime.InteropServices;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Security.Kerberos;

/// <summary>The system's Kerberos library, which is loaded only when GSSAPI is configured.</summary>
public static partial class KerberosLibrary
{
    /// <summary>Sets the file that replaces /etc/krb5.conf. As in Java, it applies to the whole process.</summary>
    public static void Configure(string file)
    {
        // .NET's own variables are a copy, which kinit gets and no native library sees.
        Environment.SetEnvironmentVariable("KRB5_CONFIG", file);
        if (OperatingSystem.IsLinux()) _ = SetVariable("KRB5_CONFIG", file, overwrites: 1);
    }

    /// <exception cref="BrokerConfigException">It is not installed.</exception>
    internal static void Require()
    {
        if (!NativeLibrary.TryLoad(NativeGss.Library, out _))
        {
            throw new BrokerConfigException($"GSSAPI needs {NativeGss.Library}: install the package libgssapi-krb5-2 or krb5-libs.");
        }
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetVariable(string name, string value, int overwrites);
}
