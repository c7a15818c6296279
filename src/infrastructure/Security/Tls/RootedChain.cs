using System.Collections.ObjectModel;
using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>
/// Makes a server send the root of its certificate too, as Java does. Confluent's registry client for .NET looks for its CA among the
/// certificates that it receives.
/// </summary>
internal static class RootedChain
{
    /// <summary>The same chain if its root is not among the candidates, or if the system decides what is sent.</summary>
    public static SslStreamCertificateContext Of(
        SslStreamCertificateContext chain, IEnumerable<X509Certificate2> candidates, SslCertificateTrust? trust)
    {
        X509Certificate2 last = chain.IntermediateCertificates.LastOrDefault() ?? chain.TargetCertificate;
        if (!OperatingSystem.IsLinux() || last.Subject == last.Issuer) return chain;
        X509Certificate2? root = candidates
            .Where(each => each.Subject == last.Issuer && CertificateRules.IsSignedBy(last, each)).MaxBy(static each => each.NotAfter);
        try
        {
            return root is null ? chain : Construct(chain.TargetCertificate, new([.. chain.IntermediateCertificates, root]), trust);
        }
        catch (MissingMethodException)
        {
            // An embedded broker may run on a later .NET.
            return chain;
        }
    }

    // The public way, Create, always drops the root.
    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    private static extern SslStreamCertificateContext Construct(
        X509Certificate2 target, ReadOnlyCollection<X509Certificate2> intermediates, SslCertificateTrust? trust);
}
