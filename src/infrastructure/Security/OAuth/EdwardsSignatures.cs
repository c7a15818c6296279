using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>Verifies EdDSA (RFC 8037). .NET has no API for it, so this calls the OpenSSL that .NET itself uses on Linux.</summary>
internal static partial class EdwardsSignatures
{
    private const string Library = "libcrypto.so.3";
    private const int Ed25519 = 1087;
    private const int Ed448 = 1088;

    public static bool IsAvailable => OperatingSystem.IsLinux() && NativeLibrary.TryLoad(Library, out _);

    /// <summary>Whether a public key has the length that its curve requires.</summary>
    public static bool IsKey(string curve, byte[] key) => (curve, key.Length) is ("Ed25519", 32) or ("Ed448", 57);

    public static bool Verify(string curve, byte[] publicKey, byte[] signed, byte[] signature)
    {
        nint key = NewPublicKey(curve == "Ed448" ? Ed448 : Ed25519, 0, publicKey, (nuint)publicKey.Length);
        nint context = NewContext();
        bool isValid = key != 0 && context != 0 && BeginVerifying(context, 0, 0, 0, key) == 1
            && VerifySignature(context, signature, (nuint)signature.Length, signed, (nuint)signed.Length) == 1;
        FreeContext(context);
        FreeKey(key);
        // .NET would take an error that stays in the queue of this thread for one of its own.
        ClearErrors();
        return isValid;
    }

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_new_raw_public_key")]
    private static partial nint NewPublicKey(int type, nint engine, ReadOnlySpan<byte> key, nuint length);

    [LibraryImport(Library, EntryPoint = "EVP_PKEY_free")]
    private static partial void FreeKey(nint key);

    [LibraryImport(Library, EntryPoint = "EVP_MD_CTX_new")]
    private static partial nint NewContext();

    [LibraryImport(Library, EntryPoint = "EVP_MD_CTX_free")]
    private static partial void FreeContext(nint context);

    [LibraryImport(Library, EntryPoint = "EVP_DigestVerifyInit")]
    private static partial int BeginVerifying(nint context, nint keyContext, nint digest, nint engine, nint key);

    [LibraryImport(Library, EntryPoint = "EVP_DigestVerify")]
    private static partial int VerifySignature(
        nint context, ReadOnlySpan<byte> signature, nuint signatureLength, ReadOnlySpan<byte> signed, nuint signedLength);

    [LibraryImport(Library, EntryPoint = "ERR_clear_error")]
    private static partial void ClearErrors();
}
