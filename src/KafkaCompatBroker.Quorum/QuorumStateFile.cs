using System.Text.Json;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Metadata;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// The quorum-state file, in the JSON format that Kafka writes: data_version 0 with static voters, 1 once the voters are in the log
/// (KIP-853). It is replaced atomically and synced before the new state takes effect.
/// </summary>
internal sealed class QuorumStateFile(IFileStore store, string directory)
{
    public const string FileName = "quorum-state";

    private const int NoVoteId = -1;
    private readonly string _path = Path.Combine(directory, FileName);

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
    public void Write(QuorumStateRecord state, VoterSet? staticVoters) => store.Replace(_path, Encode(state, staticVoters), durable: true);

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
