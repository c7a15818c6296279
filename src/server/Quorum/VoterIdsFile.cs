using System.Globalization;
using System.Text;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Quorum;

/// <summary>Stores <see cref="Raft.Ready.VoterIds"/> beside the directory of the metadata log, so that they outlast it.</summary>
internal sealed class VoterIdsFile
{
    private const string FileName = "metadata-voters";

    private readonly IFileStore _store;
    private readonly string _path;

    public VoterIdsFile(IFileStore store)
    {
        _store = store;
        _path = Path.Combine(store.Root, FileName);
        List<int> ids = [];
        foreach (string line in Encoding.ASCII.GetString(store.ReadAll(_path) ?? []).Split('\n'))
        {
            if (int.TryParse(line, CultureInfo.InvariantCulture, out int id)) ids.Add(id);
        }

        Ids = ids;
    }

    public IReadOnlyList<int> Ids { get; private set; }

    public void Set(IReadOnlyList<int> ids)
    {
        if (ids.SequenceEqual(Ids)) return;
        try
        {
            _store.Replace(_path, Encoding.ASCII.GetBytes(string.Join('\n', ids) + '\n'), durable: true);
            Ids = ids;
        }
        catch (DiskFullException)
        {
            // A full disk must not keep the node out of the quorum. The next append tries again.
        }
    }
}
