using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>Validates the certificate of a peer. As in Java, each certificate of the trust store is an anchor.</summary>
internal static class PeerTrust
{
    private const X509ChainStatusFlags Unanchored = X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain;

    // A peer that is not yet authenticated chooses the names of issuers, and each candidate costs one validation.
    private const int CandidatesMax = 16;

    /// <summary>How the chain of a peer is built. No address that a peer's certificate names is visited.</summary>
    /// <param name="trusted">The anchors; null for those of the system.</param>
    public static X509ChainPolicy PolicyOf(X509Certificate2Collection? trusted)
    {
        X509ChainPolicy policy = new() { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };
        if (trusted is null) return policy;
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(trusted);
        return policy;
    }

    /// <summary>Null when the certificate is trusted, otherwise the reason why it is not.</summary>
    /// <param name="certificate">The peer's certificate.</param>
    /// <param name="chain">Its chain, built by <see cref="PolicyOf"/> with the other certificates of the peer as the extra store.</param>
    /// <param name="trusted">The anchors; null for those of the system.</param>
    public static string? ProblemOf(X509Certificate2 certificate, X509Chain chain, X509Certificate2Collection? trusted)
    {
        string? problem = ProblemOfPath(certificate, chain, trusted);
        if (problem is null || trusted is null) return problem;

        // Without key identifiers the system takes the first certificate with the issuer's name, whichever key it has.
        HashSet<string> issuers = [certificate.Issuer, .. chain.ChainPolicy.ExtraStore.Select(static sent => sent.Issuer)];
        return trusted.Where(anchor => issuers.Contains(anchor.Subject)).Take(CandidatesMax)
            .Any(anchor => LeadsTo(anchor, certificate, chain.ChainPolicy)) ? null : problem;
    }

    /// <summary>The same outside a handshake.</summary>
    /// <param name="issuers">The other certificates of the peer.</param>
    public static string? ProblemOf(X509Certificate2 certificate, X509Certificate2Collection issuers, X509Certificate2Collection? trusted)
    {
        using X509Chain chain = new() { ChainPolicy = PolicyOf(trusted) };
        chain.ChainPolicy.ExtraStore.AddRange(issuers);
        chain.Build(certificate);
        return ProblemOf(certificate, chain, trusted);
    }

    private static bool LeadsTo(X509Certificate2 anchor, X509Certificate2 certificate, X509ChainPolicy policy)
    {
        // The system takes a certificate with the subject of its issuer for self-signed, so here the signature is checked separately.
        bool isNamedLikeIssuer = certificate.Subject == anchor.Subject && certificate.Issuer == anchor.Subject;
        using X509Chain chain = new() { ChainPolicy = policy.Clone() };
        chain.ChainPolicy.CustomTrustStore.Clear();
        chain.ChainPolicy.ExtraStore.Clear();
        chain.ChainPolicy.CustomTrustStore.Add(isNamedLikeIssuer ? certificate : anchor);
        chain.ChainPolicy.ExtraStore.AddRange(isNamedLikeIssuer ? [] : policy.ExtraStore.Where(IsOther).ToArray());
        chain.Build(certificate);
        if (!isNamedLikeIssuer) return ProblemOfPath(certificate, chain, [anchor]) is null;
        return chain.ChainStatus.All(static status => (status.Status & ~(Unanchored | X509ChainStatusFlags.NotSignatureValid)) == 0)
            && CertificateRules.IsValidAt(anchor, DateTimeOffset.UtcNow) && CertificateRules.ProblemAsIssuer(anchor) is null
            && CertificateRules.FindWeakness(certificate) is null && CertificateRules.IsSignedBy(certificate, anchor);

        bool IsOther(X509Certificate2 sent) => sent.Subject != anchor.Subject;
    }

    private static string? ProblemOfPath(X509Certificate2 certificate, X509Chain chain, X509Certificate2Collection? trusted)
    {
        for (int depth = 0; depth < chain.ChainElements.Count; depth++)
        {
            X509ChainElement element = chain.ChainElements[depth];
            X509Certificate2 link = element.Certificate;
            bool isAnchor = trusted?.Any(anchor => anchor.RawDataMemory.Span.SequenceEqual(link.RawDataMemory.Span))
                ?? (depth > 0 && depth == chain.ChainElements.Count - 1 && chain.ChainStatus.Length == 0);
            // The issuer and the signature of an anchor do not matter.
            X509ChainStatusFlags faults = isAnchor
                ? X509ChainStatusFlags.NotTimeValid | X509ChainStatusFlags.InvalidBasicConstraints : ~Unanchored;
            X509ChainStatus fault = element.ChainElementStatus.FirstOrDefault(status => (status.Status & faults) != 0);
            string? problem = fault.Status != 0 ? fault.StatusInformation.Trim()
                : (depth > 0 ? CertificateRules.ProblemAsIssuer(link) : null) ?? (isAnchor ? null : CertificateRules.FindWeakness(link));
            if (problem is not null) return $"{link.Subject}: {problem}";
            if (isAnchor) return null;
        }

        return trusted is null && chain is { ChainElements.Count: > 0, ChainStatus: [] }
            ? null : $"{certificate.Subject} of {certificate.Issuer} leads to no certificate of the truststore";
    }
}
