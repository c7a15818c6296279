using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>
/// The authority of another site, which certifies what the clients of this one see. It takes the place of a company's authority, so the
/// nodes do not trust it among themselves. Its key is never copied, because it gives every right at its own site.
/// </summary>
/// <param name="directory">That of this site.</param>
internal sealed class ClientAuthority(ToolContext context, GivenOptions given, string directory)
{
    public static readonly Option Source =
        new("client-authority", "DIRECTORY", "For disaster recovery: the primary cluster's directory, whose CA clients trust.");

    private readonly string _pathFile = Path.Combine(directory, "client-authority.path");
    private readonly string _kept = Path.Combine(directory, NodeFolder.CompanyAuthority);

    public bool IsRemembered => File.Exists(_pathFile);

    private string SourcePath =>
        Path.GetFullPath(given.Value(Source.Name) ?? Path.Combine(directory, File.ReadAllText(_pathFile).Trim()));

    private ClusterAuthority Authority => new(SourcePath, context.Time.GetUtcNow());

    public bool IsChanged => File.Exists(_kept) && !PrivateFiles.AreEqual(Authority.CertificatePath, _kept);

    /// <summary>The first site's present authority, which this site will show after its next renewal.</summary>
    public string[] ReadNext() =>
        IsRemembered && File.Exists(Authority.CertificatePath) ? CertificateCheck.AuthoritiesIn(Authority.CertificatePath) : [];

    public void Certify(NodeFolder folder, string host, int days)
    {
        if (!RequireUsable(folder))
        {
            context.Say($"Warning: {SourcePath} has no {ClusterAuthority.KeyFile}, so the certificate that {host} shows clients is not "
                + $"renewed. Name the first site's directory with --{Source.Name} before it expires.");
            return;
        }

        Authority.CertifyForClients(folder, host, days);
        if (IsChanged) ClientTrust.AddToAdministrator(context, directory, Authority.CertificatePath);
        PrivateFiles.Write(_kept, File.ReadAllText(Authority.CertificatePath));

        // Relative, so that both directories can move together.
        PrivateFiles.Write(_pathFile, $"{Path.GetRelativePath(directory, SourcePath)}\n");
    }

    /// <returns>False if the first site's directory is gone, as after a failover, and the folder can keep its certificate.</returns>
    public bool RequireUsable(NodeFolder folder)
    {
        (string source, ClusterAuthority authority) = (SourcePath, Authority);
        bool needsNew = given.Has(Source.Name) || given.Has(NodeNames.Further.Name) || given.Has(NodeNames.ForClients.Name);
        if (!authority.HasKey && !needsNew && folder.Has(NodeFolder.CompanyKey)) return false;
        string? refusal = !authority.HasKey ? $"it has no {ClusterAuthority.KeyFile}. Name the first site's directory with --{Source.Name}"
            : File.Exists(Path.Combine(source, NodeFolder.CompanyAuthority))
                ? $"its own clients trust another CA. Give the --certificates or the --{Source.Name} that it has got"
            : PrivateFiles.AreEqual(authority.CertificatePath, Path.Combine(directory, NodeFolder.Authority))
                ? "it has the CA of this cluster's nodes. Leave out --authority"
            : IsChanged && !given.Has(Source.Name)
                ? $"it has a new CA. Once this cluster's clients trust that, run kafka-broker cluster renew with --{Source.Name}"
                : null;
        if (refusal is not null) throw new ToolFailure($"{source} cannot certify this site for its clients: {refusal}.");
        return true;
    }
}
