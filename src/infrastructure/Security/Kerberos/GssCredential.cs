using System.Runtime.InteropServices;
using KafkaCompatBroker.Protocol.Types;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Security.Kerberos;

/// <summary>The keys of a server or the tickets of a client, as the Kerberos library holds them.</summary>
internal sealed class GssCredential() : SafeHandleZeroOrMinusOneIsInvalid(ownsHandle: true)
{
    private const int Initiates = 1;
    private const int Accepts = 2;

    /// <summary>The remaining lifetime at the time it was opened.</summary>
    public TimeSpan Lifetime { get; private set; }

    /// <summary>Opens a keytab. Null stands for any principal in it, and for the system's keytab.</summary>
    /// <exception cref="IOException">It has no such key.</exception>
    public static GssCredential OfServer(string? principal, string? keytab) => Acquire(principal, Accepts, ("keytab", keytab));

    /// <summary>
    /// Opens a ticket cache. With a keytab, the library fills the cache, and refills it after half of the tickets' lifetime.
    /// </summary>
    /// <exception cref="IOException">There is no ticket, and none can be obtained.</exception>
    public static GssCredential OfClient(string? principal, string? cache, string? keytab) =>
        Acquire(principal, Initiates, ("ccache", cache), ("client_keytab", keytab));

    protected override bool ReleaseHandle() => NativeGss.ReleaseCredential(out _, ref handle) == 0;

    private static unsafe GssCredential Acquire(string? principal, int usage, params (string Name, string? Value)[] store)
    {
        using GssName name = principal is null ? new() : GssName.OfPrincipal(principal);
        nint[] texts = store.Where(static entry => entry.Value is not null)
            .SelectMany(static entry => new[] { entry.Name, entry.Value })
            .ToArray(Marshal.StringToCoTaskMemUTF8);
        fixed (nint* pairs = texts)
        {
            uint status = NativeGss.AcquireCredential(
                out uint minor, name, uint.MaxValue, NativeGss.Constant("gss_mech_set_krb5"), usage, new(texts.Length / 2, (nint)pairs),
                out GssCredential credential, 0, out uint seconds);
            Array.ForEach(texts, Marshal.FreeCoTaskMem);
            NativeGss.Check(status, minor);
            credential.Lifetime = TimeSpan.FromSeconds(seconds);
            return credential;
        }
    }
}
