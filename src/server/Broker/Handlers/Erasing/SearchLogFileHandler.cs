using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Scrubbing;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Erasing;

/// <summary>SearchLogFile (20019): lets all searches take turns, a piece of a file each, at the pace of the scrub.</summary>
/// <param name="bytesPerSecond">log.scrub.io.max.bytes.per.second</param>
public sealed class SearchLogFileHandler(LogStore logs, IDiskReads disk, long bytesPerSecond, TimeProvider time)
    : IRequestHandler<SearchLogFileRequest, SearchLogFileResponse>
{
    private const int PieceBytesMin = 64 * 1024;
    private const int PieceBytesMax = 8 * 1024 * 1024;

    // Damage can look like the length of a huge batch.
    private const int BatchBytesUsual = 16 * 1024 * 1024;

    // Shorter pauses are added up, because a timer is not that exact. A longer one is split, so that no request times out.
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    private readonly AsyncGate _turn = new(static () => 1);
    private readonly long _began = time.GetTimestamp();
    private TimeSpan _nextTurn;

    private TimeSpan Now => time.GetElapsedTime(_began);

    public AuthorizationResult<SearchLogFileResponse> Authorize(RequestContext context, SearchLogFileRequest request) =>
        (SegmentName.TopicOf(request.Directory) is { } topic
            ? context.MayTopic(AclOperation.Read, topic) : context.MayCluster(AclOperation.Alter))
            ? null : new SearchLogFileResponse { ErrorCode = ErrorCode.TopicAuthorizationFailed };

    public async ValueTask<SearchLogFileResponse> HandleAsync(RequestContext context, SearchLogFileRequest request, CancellationToken token)
    {
        if (logs.Directories.FirstOrDefault(each => each.Path == request.LogDirectory) is not { } directory
            || !IsName(request.Directory) || !IsName(request.FileName) || !SegmentName.HasBatches(request.FileName))
        {
            return new() { ErrorCode = ErrorCode.InvalidRequest, ErrorMessage = "It is no file of a log on this broker." };
        }

        using AsyncGate.Pass turn = await _turn.EnterAsync(token).WithoutHostPool();
        TimeSpan pause = _nextTurn - Now;
        if (pause >= PauseMin) await Task.Delay(pause < PauseMax ? pause : PauseMax, time, token).WithoutHostPool();
        if (pause > PauseMax) return new() { Cursor = request.Cursor.ToArray(), Position = -1 };
        if (!disk.CanRead(directory))
        {
            return new() { ErrorCode = ErrorCode.KafkaStorageError, ErrorMessage = "Its log directory has failed or is stalled." };
        }

        PartitionLog? log = SegmentName.TryParseDirectory(request.Directory, out string topic, out int index)
            ? logs.Find(new(topic, index)) : null;
        FilePiece piece = new(request)
        {
            BytesMax = Math.Clamp(bytesPerSecond / 4, PieceBytesMin, PieceBytesMax),
            BatchBytesMax = Math.Max(BatchBytesUsual, log?.Config.MessageBytesMax ?? 0),

            // A kept or stray log may be that of an earlier topic, whose records only FetchDeleted gives out, and only with this right.
            ShowsAllKeys = log is not null || SegmentName.TryParseFuture(request.Directory, out _, out _)
                || context.MayQuietly(AclOperation.Alter, AclResourceType.Cluster),
        };
        return await disk.RunAsync(directory.Path, () => Read(directory, log, piece, request.FileName)).WithoutHostPool();
    }

    // A colon names a drive or a stream on Windows.
    private static bool IsName(string name) => name is not ("" or "." or "..") && !name.AsSpan().ContainsAny("/\\:\0");

    private SearchLogFileResponse Read(LogDirectory directory, PartitionLog? log, FilePiece piece, string fileName)
    {
        TimeSpan began = Now;
        try
        {
            SearchLogFileResponse response = piece.Search(directory.Store);
            if (log is not null && response.Records is not [])
            {
                response.ExpiresAtMs = LogFiles.ExpiryOf(log, fileName, time.GetUtcNow().ToUnixTimeMilliseconds()) ?? -1;
            }

            return response;
        }
        catch (Exception cause) when (cause is FileNotFoundException or DirectoryNotFoundException or EndOfStreamException
            or ObjectDisposedException or IOException { InnerException: FileNotFoundException })
        {
            return new() { IsGone = true };
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            return new() { ErrorCode = ErrorCode.KafkaStorageError, ErrorMessage = cause.Message };
        }
        finally
        {
            TimeSpan readTime = Now - began;
            TimeSpan pause = ScrubPace.PauseAfter(piece.BytesRead, readTime, bytesPerSecond);
            _nextTurn = (began > _nextTurn ? began : _nextTurn) + readTime + pause;
        }
    }
}
