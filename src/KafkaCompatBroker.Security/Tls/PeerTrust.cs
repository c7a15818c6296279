using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>Whether a peer's certificate is good: as in Java, each certificate of the trust store is an anchor, not only roots.</summary>
internal static class PeerTrust
{
    private const X509ChainStatusFlags Unanchored = X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain;

    /// <summary>How the chain of a peer is built. No address that a stranger's certificate names is visited.</summary>
    /// <param name="trusted">The anchors; null for the system's.</param>
    public static X509ChainPolicy PolicyOf(X509Certificate2Collection? trusted)
    {
        X509ChainPolicy policy = new() { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };
        if (trusted is null) return policy;
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(trusted);
        return policy;
    }

    /// <summary>Null when it is good, else what is wrong with it.</summary>
    /// <param name="certificate">The peer's.</param>
    /// <param name="chain">Its chain, built by <see cref="PolicyOf"/>.</param>
    /// <param name="trusted">The anchors; null for the system's.</param>
    public static string? ProblemOf(X509Certificate2 certificate, X509Chain chain, X509Certificate2Collection? trusted)
    {
        foreach (X509ChainElement element in chain.ChainElements)
        {
            bool isAnchor = trusted?.Any(one => one.RawDataMemory.Span.SequenceEqual(element.Certificate.RawDataMemory.Span)) ?? false;
            // Who signed an anchor does not matter; one that is no authority still signs for nobody else.
            X509ChainStatusFlags faults = isAnchor
                ? X509ChainStatusFlags.NotTimeValid | X509ChainStatusFlags.InvalidBasicConstraints : ~Unanchored;
            X509ChainStatus problem = element.ChainElementStatus.FirstOrDefault(one => (one.Status & faults) != 0);
            if (problem.Status != 0) return $"{element.Certificate.Subject}: {problem.StatusInformation.Trim()}";
            if (isAnchor) return null;
        }

        return trusted is null && chain is { ChainElements.Count: > 0, ChainStatus: [] }
            ? null : $"{certificate.Subject} of {certificate.Issuer} leads to no certificate of the trust store";
    }
}
