using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Security.Kerberos;

/// <summary>
/// The system's Kerberos (MIT) by the GSS-API of RFC 2744. .NET's own use of it takes keys from the environment only, not a keytab for
/// each listener.
/// </summary>
internal static unsafe partial class NativeGss
{
    /// <summary>Stands for the file that <see cref="KerberosLibrary"/> finds on this system.</summary>
    public const string Library = "mit-gssapi";

    /// <summary>The status of a step after which the peer must send another token.</summary>
    public const uint ContinueNeeded = 1;

    static NativeGss() => NativeLibrary.SetDllImportResolver(
        typeof(NativeGss).Assembly, static (name, _, _) => name == Library ? KerberosLibrary.Handle : 0);

    /// <summary>The value of a pointer that the library exports, such as an object identifier.</summary>
    public static nint Constant(string name) => *(nint*)NativeLibrary.GetExport(KerberosLibrary.Handle, name);

    /// <exception cref="IOException">The status is an error; the message is the library's.</exception>
    public static void Check(uint major, uint minor)
    {
        const uint Errors = 0xFFFF0000;
        const int OfApi = 1;
        const int OfMechanism = 2;
        if ((major & Errors) == 0) return;
        uint position = 0;
        _ = DisplayStatus(out _, minor == 0 ? major : minor, minor == 0 ? OfApi : OfMechanism, 0, ref position, out Bytes text);
        throw new IOException($"Kerberos: {System.Text.Encoding.UTF8.GetString(Take(text))}");
    }

    /// <summary>Copies what the library has made, and frees it.</summary>
    public static byte[] Take(Bytes bytes)
    {
        byte[] copy = new ReadOnlySpan<byte>((void*)bytes.Start, (int)bytes.Length).ToArray();
        _ = ReleaseBuffer(out _, ref bytes);
        return copy;
    }

    [LibraryImport(Library, EntryPoint = "gss_import_name")]
    public static partial uint ImportName(out uint minor, in Bytes text, nint type, out GssName name);

    [LibraryImport(Library, EntryPoint = "gss_canonicalize_name")]
    public static partial uint CanonicalizeName(out uint minor, GssName name, nint mechanism, out GssName complete);

    [LibraryImport(Library, EntryPoint = "gss_display_name")]
    public static partial uint DisplayName(out uint minor, GssName name, out Bytes text, nint type);

    [LibraryImport(Library, EntryPoint = "gss_release_name")]
    public static partial uint ReleaseName(out uint minor, ref nint name);

    [LibraryImport(Library, EntryPoint = "gss_acquire_cred_from")]
    public static partial uint AcquireCredential(
        out uint minor, GssName name, uint seconds, nint mechanisms, int usage, in Settings store, out GssCredential credential,
        nint givenMechanisms, out uint givenSeconds);

    [LibraryImport(Library, EntryPoint = "gss_release_cred")]
    public static partial uint ReleaseCredential(out uint minor, ref nint credential);

    [LibraryImport(Library, EntryPoint = "gss_init_sec_context")]
    public static partial uint Initiate(
        out uint minor, GssCredential credential, ref nint context, GssName server, nint mechanism, uint flags, uint seconds, nint bindings,
        in Bytes input, nint givenMechanism, out Bytes output, nint givenFlags, nint givenSeconds);

    [LibraryImport(Library, EntryPoint = "gss_accept_sec_context")]
    public static partial uint Accept(
        out uint minor, ref nint context, GssCredential credential, in Bytes input, nint bindings, out GssName client, nint givenMechanism,
        out Bytes output, nint givenFlags, nint givenSeconds, nint delegated);

    [LibraryImport(Library, EntryPoint = "gss_inquire_context")]
    public static partial uint Inquire(
        out uint minor, GssContext context, nint client, out GssName server, nint seconds, nint mechanism, nint flags, nint isLocal,
        nint isOpen);

    [LibraryImport(Library, EntryPoint = "gss_delete_sec_context")]
    public static partial uint DeleteContext(out uint minor, ref nint context, nint output);

    [LibraryImport(Library, EntryPoint = "gss_wrap")]
    public static partial uint Wrap(
        out uint minor, GssContext context, int encrypts, uint quality, in Bytes input, nint wasEncrypted, out Bytes output);

    [LibraryImport(Library, EntryPoint = "gss_unwrap")]
    public static partial uint Unwrap(
        out uint minor, GssContext context, in Bytes input, out Bytes output, nint wasEncrypted, nint quality);

    [LibraryImport(Library, EntryPoint = "gss_display_status")]
    private static partial uint DisplayStatus(out uint minor, uint status, int kind, nint mechanism, ref uint position, out Bytes text);

    [LibraryImport(Library, EntryPoint = "gss_release_buffer")]
    private static partial uint ReleaseBuffer(out uint minor, ref Bytes bytes);

    /// <summary>gss_buffer_desc</summary>
    public readonly record struct Bytes(nint Length, nint Start);

    /// <summary>gss_key_value_set_desc: pairs of C strings.</summary>
    public readonly record struct Settings(int Count, nint Pairs);
}
