using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Erasing;

/// <summary>
/// The steps of an erasure. None of them decides the result: that comes from the last search alone. Each takes its work from what the
/// brokers have now, so an interrupted erasure is simply repeated.
/// </summary>
internal sealed class Erasure(ClusterClient client, string topic, ClusterSearch search, Receipt receipt, CopyReport report)
{
    // A replica that was behind, or is new, may get a value after the others were compacted.
    private const int RoundsMax = 3;

    private readonly HashSet<(int Partition, KeyForm Form)> _writtenMeanwhile = [];

    /// <param name="confirm">Gets a line for each form in each partition, and throws unless the user agrees.</param>
    public void Run(Action<IEnumerable<string>> confirm)
    {
        MetadataResponse.MetadataResponseTopic found = Describe();
        Dictionary<int, long> endsAtStart = FindEnds();
        Search(endsAtStart);
        IGrouping<(int Partition, KeyForm Form), KeyHit>[] forms =
        [
            .. search.Hits.Where(static hit => hit.Form.IsSame && hit.File.IsLive).GroupBy(static hit => (hit.Partition, hit.Form))
                .Where(static form => form.Any(static hit => hit.IsErasable))
                .OrderBy(static form => form.Key.Form.Given, StringComparer.Ordinal).ThenBy(static form => form.Key.Partition),
        ];
        if (forms is not [])
        {
            RefuseAmbiguousKey();
            bool isMirrored = forms[0].First().File.Directory.IsMirrored;
            if (!isMirrored) Require(found, AclOperation.Write, "WRITE");
            confirm(forms.Select(form => $"{form.Key.Form} in {topic}-{form.Key.Partition}"));
            if (Describe().TopicId != found.TopicId) throw new ToolFailure($"{topic} was deleted and created again. Nothing was changed.");
            foreach ((int partition, KeyForm form) in forms.Select(static form => form.Key))
            {
                receipt.Add(new(EntryKind.Found, $"Found {form} in {topic}-{partition}.")
                { Topic = topic, Partition = partition, Form = form });
            }

            if (!isMirrored) new Tombstones(client, topic, receipt, report).Write(forms);

            // Compaction would hide a record that came between the first search and its tombstone.
            Search(endsAtStart);
        }

        ReplicaCompaction compaction = new(topic, receipt, report);
        for (int round = 0; round < RoundsMax && compaction.Run([.. search.Hits]); round++) Search(endsAtStart);
    }

    private void RefuseAmbiguousKey()
    {
        KeyForm[]? kinds = search.Hits.Select(static hit => hit.Form).Where(static form => form.Match.Kind is not null)
            .GroupBy(static form => form.Given, static (_, forms) => forms.DistinctBy(static form => form.Match.Kind).ToArray())
            .FirstOrDefault(static forms => forms.Length > 1);
        if (kinds is null) return;
        string list = ShellText.OneLine(string.Join("; ", kinds.Select(static form => $"{form} in {form.Match.Kind!.TrimStart('.')}")));
        throw new ToolFailure($"{topic} has several kinds of keys with this text: {list}. Nothing was changed. Name one with --base64.");
    }

    private void Require(MetadataResponse.MetadataResponseTopic found, AclOperation operation, string name)
    {
        if (!found.Allows(operation)) throw new ToolFailure($"Erasing needs {name} on {topic}. Nothing was changed.");
    }

    private MetadataResponse.MetadataResponseTopic Describe()
    {
        if (!TopicName.IsValid(topic)) throw new ToolFailure($"{topic} is not the name of a topic. Only --check takes patterns.");
        if (OwnTopics.Contains(topic, search.Topics.RegistryTopic)) throw new ToolFailure($"{topic} has the cluster's own state.");
        MetadataResponse.MetadataResponseTopic found = client.Metadata("describeTopics", [topic], withOperations: true).Topics[0];
        if (found.ErrorCode != ErrorCode.None) throw KafkaErrors.OfTopic(found);
        Require(found, AclOperation.Read, "READ");
        Require(found, AclOperation.AlterConfigs, "ALTER_CONFIGS");
        string? policy = client.Call(
            "describeConfigs", ConfigRequests.Describe(ConfigResourceType.Topic, [topic], ["cleanup.policy"]),
            static response => (response.Results[0].ErrorCode, response.Results[0].ErrorMessage)).Results[0].Configs[0].Value;
        return policy?.Contains("compact", StringComparison.Ordinal) == true ? found : throw new ToolFailure(
            $"{topic} is not compacted, so no single record can be removed. With --check, this tells when retention removes a key.");
    }

    /// <summary>Leaves out the partitions without a leader, which must not keep the others from being erased.</summary>
    private Dictionary<int, long> FindEnds()
    {
        List<TopicPartition> available =
            client.Retry("listOffsets", () => new RecordFetcher(client, new()).Available(client.Partitions([topic])));
        return PartitionOffsets.Find(client, available, PartitionOffsets.Latest)
            .ToDictionary(static end => end.Key.Partition, static end => end.Value);
    }

    private void Search(Dictionary<int, long> endsAtStart)
    {
        search.Run();
        receipt.NoteSeen(search.Hits);
        foreach (KeyHit hit in search.Hits.Where(static hit => hit.IsErasable))
        {
            if (!endsAtStart.TryGetValue(hit.Partition, out long end) || hit.Records.LastValue < end) continue;
            if (!_writtenMeanwhile.Add((hit.Partition, hit.Form))) continue;
            string text = $"{hit.Form} was written to {topic}-{hit.Partition} during the erasure, at offset {hit.Records.LastValue}. "
                + "Stop what writes it, and erase it again.";
            receipt.Add(new(EntryKind.Written, text)
            { Topic = topic, Partition = hit.Partition, Form = hit.Form, Offset = hit.Records.LastValue });
        }
    }
}
