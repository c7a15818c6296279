using System.Collections.Concurrent;
using System.Collections.Specialized;
using System.Net;
using System.Text;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.S3.Tests;

/// <summary>The part of S3 that a broker uses, on loopback and in memory. A test says in what its store differs.</summary>
internal sealed class StandInBucket : IDisposable
{
    private readonly Uri _address = new($"http://127.0.0.1:{Ports.Next()}/");
    private readonly HttpListener _listener = new();

    public StandInBucket()
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        _listener.Prefixes.Add(_address.AbsoluteUri);
        _listener.Start();
        _ = Task.Run(ServeAsync);
    }

    public ConcurrentDictionary<string, byte[]> Objects { get; } = [];

    public ConcurrentDictionary<string, SortedList<int, byte[]>> Uploads { get; } = [];

    public Uri Address => _address;

    public long SentBytes { get; private set; }

    /// <summary>What is stored of the bytes that arrive for a key.</summary>
    public Func<string, byte[], byte[]> Receive { get; set; } = static (_, bytes) => bytes;

    public bool HasMd5Tags { get; init; } = true;

    /// <summary>False for Google's store, where only the tags of the parts are MD5s.</summary>
    public bool HasMd5TagOfParts { get; init; } = true;

    /// <summary>Whether an upload needs Content-MD5.</summary>
    public bool HasObjectLock { get; set; }

    public int RefusedRequests { get; private set; }

    /// <summary>The object that a lifecycle rule has moved to GLACIER.</summary>
    public string? ArchivedKey { get; set; }

    /// <summary>The object whose newest version is a delete marker.</summary>
    public string? DeletedKey { get; set; }

    public string Properties => $"storage.s3.endpoint.url={_address}\nstorage.s3.path.style.access.enabled=true\n"
        + "storage.aws.access.key.id=id\nstorage.aws.secret.access.key=secret";

    /// <summary>Whether a request, as its method and its query, gets HTTP 501.</summary>
    public Func<string, bool> Lacks { get; set; } = static _ => false;

    /// <summary>Whether a request, as its method and its key, gets an error that may be retried, and that the SDK passes on.</summary>
    public Func<string, bool> IsBusy { get; set; } = static _ => false;

    /// <summary>How long blanks are sent before the result of a listing.</summary>
    public TimeSpan ListingTime { get; init; }

    /// <summary>How long nothing is sent before the result of a multipart upload.</summary>
    public TimeSpan CompletionTime { get; init; }

    public S3Store Open(TimeSpan? silenceMax = null, TimeSpan? timeout = null) => new(new S3Settings
    {
        Bucket = "bucket",
        Endpoint = _address,
        UsesPathStyle = true,
        AccessKeyId = "id",
        SecretAccessKey = "secret",
        PartBytes = S3Settings.PartBytesLeast,
        SilenceMax = silenceMax ?? TimeSpan.FromSeconds(30),
        CallTimeout = timeout,
        AttemptTimeout = timeout,
    });

    public void Dispose() => _listener.Close();

    private static byte[] Md5(byte[] bytes)
    {
        using var md5 = System.Security.Cryptography.IncrementalHash.CreateHash(new("MD5"));
        md5.AppendData(bytes);
        return md5.GetCurrentHash();
    }

    // A signed body comes in pieces, each after a line that begins with its size.
    private static byte[] Unframe(ReadOnlySpan<byte> body)
    {
        using MemoryStream bytes = new();
        while (body.IndexOf((byte)';') is > 0 and var end && Convert.ToInt32(Encoding.ASCII.GetString(body[..end]), 16) is > 0 and var size)
        {
            body = body[(body.IndexOf((byte)'\n') + 1)..];
            bytes.Write(body[..size]);
            body = body[(size + 2)..];
        }

        return bytes.ToArray();
    }

    private string Tag(byte[] bytes, string suffix = "") => $"\"{(HasMd5Tags ? Convert.ToHexStringLower(Md5(bytes)) : "opaque")}{suffix}\"";

    private async Task ServeAsync()
    {
        while (_listener.IsListening) _ = RespondAsync(await _listener.GetContextAsync());
    }

    private async Task RespondAsync(HttpListenerContext call)
    {
        using HttpListenerResponse response = call.Response;
        using MemoryStream body = new();
        await call.Request.InputStream.CopyToAsync(body);
        (string method, Uri url, NameValueCollection query) = (call.Request.HttpMethod, call.Request.Url!, call.Request.QueryString);
        string key = url.AbsolutePath["/bucket".Length..].TrimStart('/');
        bool lacksMd5 = HasObjectLock && method == "PUT"
            && call.Request.Headers["Content-MD5"] != Convert.ToBase64String(Md5(Unframe(body.ToArray())));
        if (key == DeletedKey) response.Headers["x-amz-delete-marker"] = "true";
        if (Lacks($"{method} {url.Query}")) response.StatusCode = (int)HttpStatusCode.NotImplemented;
        else if (call.Request.UserAgent?.Contains("KafkaCompatBroker", StringComparison.Ordinal) != true) response.StatusCode = 403;
        else if (IsBusy($"{method} {key}")) await RefuseAsync(response, HttpStatusCode.Conflict, "OperationAborted");
        else if (key == DeletedKey) await RefuseAsync(response, HttpStatusCode.NotFound, "NoSuchKey");
        else if (lacksMd5) await RefuseAsync(response, HttpStatusCode.BadRequest, "InvalidRequest");
        else if (method == "GET" && key == ArchivedKey) await RefuseAsync(response, HttpStatusCode.Forbidden, "InvalidObjectState");
        else if (method == "PUT") response.Headers["ETag"] = Store(key, query, Receive(key, Unframe(body.ToArray())));
        else if (method == "POST") await WriteAsync(response, query["uploadId"] is { } id ? await CompleteAsync(key, id) : Initiate());
        else if (method == "DELETE") _ = query["uploadId"] is { } id ? Uploads.TryRemove(id, out _) : Objects.TryRemove(key, out _);
        else if (url.Query.Contains("uploads", StringComparison.Ordinal)) await WriteAsync(response, "<ListMultipartUploadsResult/>");
        else if (key.Length == 0) await ListAsync(response, query);
        else await ReadAsync(response, Objects[key], call.Request.Headers["Range"]);
    }

    private static async Task WriteAsync(HttpListenerResponse response, string text) =>
        await response.OutputStream.WriteAsync(Encoding.ASCII.GetBytes(text));

    private Task RefuseAsync(HttpListenerResponse response, HttpStatusCode status, string code)
    {
        RefusedRequests++;
        response.StatusCode = (int)status;
        return WriteAsync(response, $"<Error><Code>{code}</Code></Error>");
    }

    private string Store(string key, NameValueCollection query, byte[] bytes)
    {
        if (query["uploadId"] is { } id) Uploads[id][Convert.ToInt32(query["partNumber"], 10)] = bytes;
        else Objects[key] = bytes;
        return Tag(bytes);
    }

    private string Initiate()
    {
        string id = $"{Guid.NewGuid():N}";
        Uploads[id] = [];
        return $"<InitiateMultipartUploadResult><UploadId>{id}</UploadId></InitiateMultipartUploadResult>";
    }

    private async Task<string> CompleteAsync(string key, string id)
    {
        await Task.Delay(CompletionTime);
        Uploads.TryRemove(id, out SortedList<int, byte[]>? parts);
        Objects[key] = [.. parts!.Values.SelectMany(static part => part)];
        string tag = Tag(HasMd5TagOfParts ? [.. parts.Values.SelectMany(Md5)] : [], $"-{parts.Count}");
        return $"<CompleteMultipartUploadResult><ETag>{tag}</ETag></CompleteMultipartUploadResult>";
    }

    // As in a directory bucket, the keys are in no order. The first version of the call gives them in order, one to a page.
    private async Task ListAsync(HttpListenerResponse response, NameValueCollection query)
    {
        await WriteAsync(response, "<ListBucketResult>");
        for (int blank = 0; blank < ListingTime.TotalMilliseconds / 100; blank++)
        {
            await WriteAsync(response, " ");
            await Task.Delay(100);
        }

        string[] keys =
            [.. Objects.Keys.Where(key => key != DeletedKey && key.StartsWith(query["prefix"] ?? "", StringComparison.Ordinal))];
        bool isFirstVersion = query["list-type"] is null;
        keys = isFirstVersion
            ? [.. keys.Order(StringComparer.Ordinal).Where(key => string.CompareOrdinal(key, query["marker"]) > 0)]
            : [.. keys.OrderBy(Path.GetExtension, StringComparer.Ordinal)];
        IEnumerable<string> rows = keys.Take(isFirstVersion ? 1 : keys.Length)
            .Select(key => $"<Contents><Key>{key}</Key><Size>{Objects[key].Length}</Size>"
                + $"<StorageClass>{(key == ArchivedKey ? "GLACIER" : "GLACIER_IR")}</StorageClass></Contents>");
        bool isTruncated = isFirstVersion && keys.Length > 1;
        await WriteAsync(response, $"<IsTruncated>{isTruncated}</IsTruncated>{string.Concat(rows)}</ListBucketResult>");
    }

    private async Task ReadAsync(HttpListenerResponse response, byte[] bytes, string? range)
    {
        int[] ends = range is null ? [0, bytes.Length] : Array.ConvertAll(range["bytes=".Length..].Split('-'), int.Parse);
        byte[] part = bytes[Math.Min(ends[0], bytes.Length)..Math.Min(ends[1] + 1, bytes.Length)];
        response.StatusCode = (int)(part.Length == 0 ? HttpStatusCode.RequestedRangeNotSatisfiable : HttpStatusCode.PartialContent);
        response.Headers["Content-Range"] = $"bytes {ends[0]}-{ends[0] + part.Length - 1}/{bytes.Length}";
        response.Headers["ETag"] = Tag(bytes);
        response.ContentLength64 = part.Length;
        SentBytes += part.Length;
        await response.OutputStream.WriteAsync(part);
    }
}
