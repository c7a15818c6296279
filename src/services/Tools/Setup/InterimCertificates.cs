using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Protocol.Messages.DescribeFindingsResponse;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>
/// Lets a machine join in the middle of a CA rotation, at the step that the running nodes have reached. Its folder keeps the files of the
/// new CA too, for the remaining steps.
/// </summary>
internal sealed class InterimCertificates
{
    private readonly ClusterDirectory _directory;

    // The CAs that the machine trusts besides the directory's, and the one that certifies it if that is an earlier one.
    private readonly string[] _earlier = [];
    private readonly ClusterAuthority? _issuer;

    /// <exception cref="ToolFailure">The directory cannot certify a node that the others and their clients would accept.</exception>
    public InterimCertificates(ClusterDirectory directory, ClusterNodes cluster)
    {
        _directory = directory;
        TrustData[] listeners = [.. cluster.Told.Values.SelectMany(static told => told.Trust.Where(each => ServesNodes(told, each)))];
        if (listeners is [] || !directory.Authority.HasKey) return;
        string[] current = [.. CertificateCheck.AuthoritiesIn(directory.Authority.CertificatePath).Select(CertificateCheck.FingerprintOf)];
        string[] presented = [.. listeners.Select(static each => each.Issuer).Where(static issuer => issuer != "").Distinct()];
        if (presented.Except(current).ToArray() is not [_, ..] others) return;
        Dictionary<string, string> previous = PrivateFiles.FindPrevious(directory.Authority.CertificatePath)
            .SelectMany(CertificateCheck.AuthoritiesIn).Distinct().ToDictionary(CertificateCheck.FingerprintOf);
        if (!others.All(previous.ContainsKey))
        {
            throw new ToolFailure(
                $"The running nodes present certificates of a CA that {directory.Root} has never had. Name the latest copy of the "
                + "cluster's directory with --dir.");
        }

        _earlier = [.. others.Select(fingerprint => previous[fingerprint])];

        // Once a node presents the new CA, the nodes and the clients have had to trust it.
        if (presented.Intersect(current).Any()) return;
        _issuer = directory.Authority.FindPrevious(_earlier[0]) ?? throw new ToolFailure(
            "The CA is being replaced, and the running nodes still present the old one, whose key is gone. Continue the rotation: run "
            + "kafka-broker nodes renew FOLDER --step trust on the running nodes, let all clients trust the new CA, and run --step use. "
            + "Then repeat this command.");
    }

    public void WriteTo(ToolContext context, NodeFolder folder, string host)
    {
        if (_earlier is []) return;
        _issuer?.CertifyForInterim(folder, host, _directory.CertificateDays);
        PrivateFiles.Write(
            folder[NodeFolder.Interim + NodeFolder.Authority], string.Concat(_earlier) + File.ReadAllText(folder[NodeFolder.Authority]));
        context.Say($"The CA is being replaced. {host} will trust both CAs, and present the {(_issuer is null ? "new" : "old")} one. "
            + $"Include it from kafka-broker nodes renew FOLDER --step {(_issuer is null ? "drop" : "use")} on.");
    }

    private static bool ServesNodes(DescribeFindingsResponse node, TrustData listener) => node.Settings.Any(
        each => each.Name is "inter.broker.listener.name" or "security.inter.broker.protocol"
            && listener.Listener.Equals(each.Value, StringComparison.OrdinalIgnoreCase));
}
