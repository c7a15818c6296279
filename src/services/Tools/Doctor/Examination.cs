using KafkaCompatBroker.Client;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Diagnosis;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Tools.Doctor;

/// <summary>Collects the findings of every broker. It only reads.</summary>
internal sealed class Examination(ClusterClient client)
{
    private readonly List<Finding> _findings = [];

    // The release that each node has named.
    private readonly Dictionary<int, string> _examined = [];

    // The brokers of Apache Kafka, which do not have DescribeFindings.
    private readonly Dictionary<int, string> _releases = [];

    // The responses of the brokers that have told their properties.
    private readonly Dictionary<int, DescribeFindingsResponse> _told = [];
    private readonly ClockMix _clocks = new();
    private bool _hasCluster;

    /// <summary>What could not be looked at, and why.</summary>
    public List<string> NotChecked { get; } = [];

    /// <summary>All brokers, and the other voters that have responded, with their releases as far as they are known.</summary>
    public MemberFacts[] Nodes { get; private set; } = [];

    public Finding[] Run(long wallClockMs)
    {
        var brokers = client.DescribeRegisteredBrokers();

        // The bootstrap server comes first, because the advertised addresses may not work from here.
        client.Retry("describeFindings", () =>
        {
            Ask(client.Any(), id: null);
            return true;
        });
        List<int> silent = [];
        foreach (int id in brokers.Where(static broker => !broker.IsFenced).Select(static broker => broker.BrokerId))
        {
            if (_examined.ContainsKey(id)) continue;
            if (!client.Attempt(() => Ask(client.Broker(id), id))) silent.Add(id);
        }

        if (silent.Count > 0) _findings.Add(Findings.Silent with { Nodes = [.. silent] });
        if (_releases.Count > 0 || !_hasCluster)
        {
            ProtocolFacts facts = new(client, brokers, NotChecked);
            foreach (int id in _releases.Keys) _findings.AddRange(NodeChecks.FindAll(facts.OfBroker(id, wallClockMs)));
            if (!_hasCluster) _findings.AddRange(new ClusterChecks(facts.OfCluster(_releases)).FindAll());
        }

        if (_releases.Count > 0)
        {
            NotChecked.Add(
                $"certificates, damage, HTTP ports and connections of brokers {string.Join(", ", _releases.Keys.Order())}: they run Apache "
                + "Kafka");
        }

        Nodes = brokers.Select(static broker => broker.BrokerId).Union(_examined.Keys).Order().ToArray(id => new MemberFacts(id)
        {
            Release = _examined.GetValueOrDefault(id) is { Length: > 0 } named ? named : _releases.GetValueOrDefault(id),
        });
        ReleaseMix.AddTo(_findings, Nodes);
        _findings.AddRange(_clocks.Find());
        CompareProperties([.. brokers.Where(static broker => !broker.IsFenced).Select(static broker => broker.BrokerId).Except(silent)]);
        return Finding.Merge(_findings);
    }

    private void CompareProperties(int[] running)
    {
        if (PropertyDifference.Describe(_told) is [_, ..] lines) _findings.Add(Findings.MixedProperties with { Details = lines });
        int[] untold = [.. running.Except(_told.Keys).Order()];
        if (running.Length < 2 || untold is []) return;
        NotChecked.Add(
            $"whether the properties of brokers {string.Join(", ", untold)} differ: that needs DESCRIBE_CONFIGS on the cluster, and is not "
            + "possible with Apache Kafka");
    }

    private void Ask(ServerConnection server, int? id)
    {
        if (!server.Serves(ApiKey.DescribeFindings))
        {
            short level =
                server.Served.SupportedFeatures.FirstOrDefault(static key => key.Name == FeatureNames.MetadataVersion)?.MaxVersion ?? 0;
            if (id is { } known) _releases[known] = $"Apache Kafka with metadata.version up to {level}";
            return;
        }

        var response = server.Call(new DescribeFindingsRequest { IncludeCluster = !_hasCluster });
        if (response.ErrorCode != ErrorCode.None)
        {
            throw new ServerErrorException(response.ErrorCode, "The doctor needs DESCRIBE on the cluster.");
        }

        // The first node is the one that has responded.
        if (id is { } asked && response.Nodes is [{ NodeId: var other }, ..] && other != asked)
        {
            _findings.Add(
                Findings.Silent with { Nodes = [asked], Details = [$"node {asked}: its advertised address is that of node {other}"] });
        }

        NotChecked.AddRange(response.Nodes.Where(static node => node.Release.Length == 0)
            .Select(static node => $"controller {node.NodeId}: the principal of the brokers needs DESCRIBE on the cluster"));
        _hasCluster = true;
        _clocks.Add(response, TimeProvider.System.MonotonicMs());
        foreach (DescribeFindingsResponse.NodeData node in response.Nodes) _examined[node.NodeId] = node.Release;
        _findings.AddRange(response.Findings.Select(Finding.FromWire));
        if (response.Properties is not []) _told[response.Nodes[0].NodeId] = response;
    }
}
