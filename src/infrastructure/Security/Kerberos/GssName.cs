using System.Text;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Security.Kerberos;

/// <summary>A principal as the Kerberos library holds it. A new instance names no particular principal.</summary>
internal sealed class GssName() : SafeHandleZeroOrMinusOneIsInvalid(ownsHandle: true)
{
    /// <summary>NAME[/HOST][@REALM], taken as it is.</summary>
    public static GssName OfPrincipal(string principal) => Import(principal, "GSS_KRB5_NT_PRINCIPAL_NAME");

    /// <summary>A service on a host, whose full name the library looks up.</summary>
    public static GssName OfService(string service, string host) => Import($"{service}@{host}", "GSS_C_NT_HOSTBASED_SERVICE");

    /// <summary>The realm that a name without one is completed with; empty when none is configured.</summary>
    public static string DefaultRealm()
    {
        using GssName bare = OfPrincipal("somebody");
        _ = NativeGss.CanonicalizeName(out _, bare, NativeGss.Constant("gss_mech_krb5"), out GssName complete);
        using (complete) return complete.IsInvalid ? "" : complete.Print().Split('@')[^1];
    }

    public string Print()
    {
        NativeGss.Check(NativeGss.DisplayName(out uint minor, this, out NativeGss.Bytes text, 0), minor);
        return Encoding.UTF8.GetString(NativeGss.Take(text));
    }

    protected override bool ReleaseHandle() => NativeGss.ReleaseName(out _, ref handle) == 0;

    private static unsafe GssName Import(string text, string type)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        fixed (byte* start = bytes)
        {
            uint status = NativeGss.ImportName(out uint minor, new(bytes.Length, (nint)start), NativeGss.Constant(type), out GssName name);
            NativeGss.Check(status, minor);
            return name;
        }
    }
}
