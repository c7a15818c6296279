using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Schemas;
using static KafkaCompatBroker.Protocol.Messages.ListLogFilesResponse;

namespace KafkaCompatBroker.Tools.Erasing;

/// <summary>Has one broker search its files. A later pass reads only what is new or has changed. For one thread at a time.</summary>
internal sealed class BrokerSearch(int id, ClientSettings settings, SearchedTopics topics, WantedKeys keys) : IDisposable
{
    private const short WindowsVersion = 1;

    private readonly ClusterClient _client = new(settings);
    private readonly SearchLogFileRequest.PartData[] _parts =
        [.. keys.Parts.Select(static part => new SearchLogFileRequest.PartData { Bytes = part })];

    private Dictionary<(string LogDirectory, string Directory, string Name), SearchedFile> _files = [];
    private long _bytesLeft;

    public int Id => id;

    public IReadOnlyCollection<SearchedFile> Files => _files.Values;

    /// <summary>A sentence for each place that the last pass could not search.</summary>
    public List<string> Gaps { get; private set; } = [];

    /// <summary>Whether the broker could not be asked, so that nothing is known of it.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Whether records may have moved past the last pass, from a file that it had not reached to one that it had left.</summary>
    public bool IsUnsettled { get; private set; }

    public long SearchedAtMs { get; set; }

    /// <summary>Any thread.</summary>
    public long BytesLeft => Volatile.Read(ref _bytesLeft);

    public void Fail(string gap) => (_files, Gaps, HasFailed, IsUnsettled, _bytesLeft) = ([], [gap], true, false, 0);

    /// <exception cref="ToolFailure">The user lacks a right, or the registry has failed.</exception>
    public void Pass(CancellationToken stop)
    {
        try
        {
            if (!_client.Retry("listLogFiles", () => _client.Broker(id).Serves(ApiKey.ListLogFiles)))
            {
                Fail("It runs Apache Kafka or an earlier release, which cannot search. Run kafka-broker scrub --find-key on that node.");
                return;
            }

            Search(List(), stop);
            if (_client.Retry("searchLogFile", () => _client.Broker(id).VersionOf(ApiKey.SearchLogFile)) >= WindowsVersion) return;
            Gaps.Add("It runs an earlier release, which cannot search for the keys of Kafka Streams windows or for Connect's Struct{...}. "
                + "Upgrade it, and try again.");
        }
        catch (ServerErrorException refusal) when (refusal.Code == ErrorCode.TopicAuthorizationFailed)
        {
            throw new ToolFailure($"The search needs READ on {topics.Pattern?.ToString() ?? "the topics"}.");
        }
        catch (Exception problem) when (problem is not ToolFailure && ToolFailure.Covers(problem))
        {
            Fail($"It does not respond. Try again when it is back. {_client.Outage ?? problem.Message}");
        }
    }

    public ListLogFilesResponse List() => _client.CallBroker(
        "listLogFiles", id, new ListLogFilesRequest { Topics = topics.Names }, static response => (response.ErrorCode, null));

    public CompactReplicasResponse Compact(CompactReplicasRequest request) =>
        _client.CallBroker("compactReplicas", id, request, static response => (response.ErrorCode, null));

    public void Dispose() => _client.Dispose();

    private void Search(ListLogFilesResponse listing, CancellationToken stop)
    {
        var earlier = _files;
        (_files, HasFailed) = ([], false);
        Gaps = [.. listing.Gaps.Where(gap => topics.Include(gap.Topic)).Select(static gap => gap.Text)];
        List<(SearchedFile File, FileData Listed)> changed = [];
        foreach (DirectoryData directory in listing.Directories.Where(each => topics.Include(each.Topic)))
        {
            foreach (FileData listed in directory.Files)
            {
                var place = (directory.LogDirectory, directory.Name, listed.Name);
                if (!earlier.Remove(place, out SearchedFile? file) || listed.SizeBytes == 0) file = new(directory, listed.Name);
                (file.Directory, _files[place]) = (directory, file);
                if (listed.SizeBytes > 0 && file.Version != (listed.SizeBytes, listed.ModifiedMs)) changed.Add((file, listed));
            }
        }

        // A listing can miss a file while it is renamed.
        IsUnsettled = listing.HasChanged || earlier.Values.Any(static file => !file.IsClean);
        Volatile.Write(ref _bytesLeft, changed.Sum(static each => each.Listed.SizeBytes));
        foreach ((SearchedFile file, FileData listed) in changed) Read(file, listed, stop);
    }

    private void Read(SearchedFile file, FileData listed, CancellationToken stop)
    {
        long leftAfter = BytesLeft - listed.SizeBytes;
        SearchLogFileRequest request = new()
        {
            LogDirectory = file.Directory.LogDirectory,
            Directory = file.Directory.Name,
            FileName = file.Name,
            EndPosition = listed.SizeBytes,
            Parts = _parts,
            TakesStructured = keys.TakesStructured,
        };
        for (file.Version = null; file.Version is null;)
        {
            stop.ThrowIfCancellationRequested();
            request.Cursor = file.Cursor;
            SearchLogFileResponse piece = _client.CallBroker("searchLogFile", id, request);
            file.Error = piece.ErrorCode == ErrorCode.None ? null : piece.ErrorMessage ?? piece.ErrorCode.Text();

            // What has replaced the file may be longer than the listing says, and a batch at the end may be half written.
            IsUnsettled |= piece.IsGone || (piece.IsRestarted && !request.Cursor.IsEmpty) || piece.TailBytes > 0;
            if (piece.IsGone || file.Error is not null) break;
            file.Add(piece, keys);
            if (piece.IsDone) file.Version = (listed.SizeBytes, listed.ModifiedMs);
            Volatile.Write(ref _bytesLeft, leftAfter + Math.Max(0, listed.SizeBytes - file.Position));
        }

        Volatile.Write(ref _bytesLeft, leftAfter);
    }
}
