using System.Text.Json;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Metadata;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// The quorum-state file, in the JSON format that Kafka writes: data_version 0 with static voters, 1 once the voters are in the log
/// (KIP-853). It is replaced atomically and synced before the new state takes effect. No other node knows this node's vote, so a copy
/// beside the file is what repairs it.
/// </summary>
internal sealed class QuorumStateFile(IFileStore store, string directory)
{
    public const string FileName = QuorumStateChecksum.FileName;

    private const int NoVoteId = -1;
    private readonly string _path = Path.Combine(directory, FileName);
    private readonly string _copyPath = Path.Combine(directory, FileName + ".copy");

    /// <summary>Restores a damaged or missing file from its copy. Returns whether it was damaged.</summary>
    /// <exception cref="QuorumException">There is no good copy either, and the loss is not accepted.</exception>
    public bool Repair(bool isLossAccepted, string acceptPath, ILogger logger)
    {
        byte[] content = store.ReadAll(_path) ?? [];
        byte[] copy = store.ReadAll(_copyPath) ?? [];
        if (QuorumStateChecksum.IsIntact(content))
        {
            // Apache Kafka and earlier releases write no copy.
            if (!content.AsSpan().SequenceEqual(copy)) TryWriteCopy(content);
            return false;
        }

        if (QuorumStateChecksum.IsIntact(copy))
        {
            QuorumLog.Damaged(logger, directory, $"{FileName} is damaged or missing, and is restored from its copy");
            store.Replace(_path, copy, durable: true);
            return true;
        }

        if (content.Length == 0) return false;
        if (!isLossAccepted)
        {
            throw new QuorumException(
                $"{_path} is damaged and has no good copy, so this node does not know how it last voted. While the other voters have a "
                + $"leader, or if there are none, run 'touch {acceptPath}' and start the node again.");
        }

        QuorumLog.Damaged(logger, directory, $"{FileName} is damaged, and is set aside as {FileName}.cut");
        store.Rename(_path, _path + ".cut");
        return true;
    }

    /// <summary>The persisted election state; null if there is none yet.</summary>
    /// <exception cref="FormatException">The file is damaged; guessing could mean a second vote in one epoch.</exception>
    public QuorumStateRecord? Read()
    {
        if (store.ReadAll(_path) is not { Length: > 0 } content) return null;
        // The previous process may have ended between the rename and its sync, and the state read here must survive a power loss.
        store.SyncDirectory(directory);
        try
        {
            using var json = JsonDocument.Parse(content);
            var root = json.RootElement;
            var version = root.GetProperty("data_version").GetInt32();
            if (version is < 0 or > 1) throw new FormatException($"{_path} has data_version {version}; 0 and 1 are known.");
            var votedId = root.GetProperty("votedId").GetInt32();
            var directoryId = version >= 1 && root.TryGetProperty("votedDirectoryId", out var text)
                ? Uuid.Parse(text.GetString()!) : Uuid.Zero;
            return new QuorumStateRecord(
                root.GetProperty("leaderEpoch").GetInt32(),
                root.GetProperty("leaderId").GetInt32(),
                votedId == NoVoteId ? null : new ReplicaKey(votedId, VoterRecords.ToDirectoryId(directoryId)));
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new FormatException($"{_path} is damaged: {e.Message}", e);
        }
    }

    /// <summary>Writes the state durably.</summary>
    /// <param name="state">The election state.</param>
    /// <param name="staticVoters">The configured voters; null if the voters are in the log.</param>
    public void Write(QuorumStateRecord state, VoterSet? staticVoters)
    {
        byte[] content = QuorumStateChecksum.Add(Encode(state, staticVoters));
        // The copy first, so that it never lacks a vote. In place is enough: if a crash tears it, the file itself is still good.
        store.Write(_copyPath, content, durable: true);
        store.Replace(_path, content, durable: true);
    }

    private void TryWriteCopy(byte[] content)
    {
        try
        {
            store.Write(_copyPath, content, durable: true);
        }
        catch (DiskFullException)
        {
            // A full disk must not keep the node from starting. The next election writes the copy.
        }
    }

    private static byte[] Encode(QuorumStateRecord state, VoterSet? staticVoters)
    {
        using var bytes = new MemoryStream();
        using (var json = new Utf8JsonWriter(
            bytes, new JsonWriterOptions { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            json.WriteStartObject();
            if (staticVoters is not null) json.WriteString("clusterId", "");
            json.WriteNumber("leaderId", state.LeaderId);
            json.WriteNumber("leaderEpoch", state.LeaderEpoch);
            json.WriteNumber("votedId", state.Voted?.Id ?? NoVoteId);
            if (staticVoters is null)
            {
                json.WriteString("votedDirectoryId", VoterRecords.ToUuid(state.Voted?.DirectoryId ?? DirectoryId.Zero).ToString());
            }
            else
            {
                WriteVoters(json, staticVoters);
            }
            json.WriteNumber("data_version", staticVoters is null ? 1 : 0);
            json.WriteEndObject();
        }
        return bytes.ToArray();
    }

    private static void WriteVoters(Utf8JsonWriter json, VoterSet voters)
    {
        json.WriteNumber("appliedOffset", 0);
        json.WriteStartArray("currentVoters");
        foreach (var id in voters.Ids)
        {
            json.WriteStartObject();
            json.WriteNumber("voterId", id);
            json.WriteEndObject();
        }
        json.WriteEndArray();
    }
}
