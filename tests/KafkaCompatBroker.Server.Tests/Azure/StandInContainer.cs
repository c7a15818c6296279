using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using static KafkaCompatBroker.Testing.StoreContract;

namespace KafkaCompatBroker.Azure.Tests;

/// <summary>What Azure's documentation describes and Azurite does not do. Its errors repeat the request's secrets.</summary>
internal sealed class StandInContainer : StandIn
{
    private const string Root = "/account/container";

    private readonly Dictionary<string, byte[]> _blocks = [];

    public string Url => Address + Root;

    public ConcurrentDictionary<string, byte[]> Blobs { get; } = [];

    /// <summary>Each as its method, its key and its "comp", such as "PUT a block".</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    /// <summary>The status and code that a request gets in place of its work, such as "503 ServerBusy"; "stall" for no response.</summary>
    public Func<string, string?> Refuse { get; set; } = static _ => null;

    /// <summary>Whether a write is done, and yet gets "500 OperationTimedOut".</summary>
    public Func<string, bool> TimesOutAfter { get; set; } = static _ => false;

    public Func<string?, bool> Authenticates { get; set; } = static _ => true;

    public bool DamagesUploads { get; set; }

    public bool IsImmutable { get; set; }

    public bool IgnoresRanges { get; set; }

    /// <summary>Takes the place of every listing.</summary>
    public string? Listing { get; set; }

    public string? ArchivedKey { get; set; }

    /// <summary>A blob that only a listing with this "include" shows.</summary>
    public (string Key, string Include)? Deleted { get; set; }

    protected override void Respond(HttpListenerRequest request, byte[] body, HttpListenerResponse response)
    {
        string key = Uri.UnescapeDataString(request.Url!.AbsolutePath)[Root.Length..].TrimStart('/');
        string name = $"{request.HttpMethod} {key} {request.QueryString["comp"]}".TrimEnd();
        Requests.Enqueue(name);
        string? error = Authenticates(request.Headers["Authorization"]) ? Refuse(name) : "401 InvalidAuthenticationInfo";
        error ??= request.HttpMethod switch
        {
            "PUT" => Write(request, key, body, response, TimesOutAfter(name)),
            "DELETE" => Delete(key, response),
            _ => key == "" ? List(request, response) : Read(request, key, response),
        };
        if (error?.Split(' ') is not [var status, var code]) return;
        response.Headers["x-ms-error-code"] = code;
        response.ContentType = "application/xml";
        XElement message = new("Message", $"{request.RawUrl} {request.Headers["Authorization"]}");
        Send(response, int.Parse(status, CultureInfo.InvariantCulture), $"{new XElement("Error", new XElement("Code", code), message)}");
    }

    // CRC-64/NVME, bit by bit.
    private static byte[] Crc64(byte[] bytes)
    {
        ulong crc = ulong.MaxValue;
        foreach (byte next in bytes)
        {
            crc ^= next;
            for (int bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ ((crc & 1) * 0x9A6C9329AC4BC9B5);
        }

        return BitConverter.GetBytes(~crc);
    }

    private string? Write(HttpListenerRequest request, string key, byte[] body, HttpListenerResponse response, bool timesOut)
    {
        if (IsImmutable && Blobs.ContainsKey(key)) return "409 BlobImmutableDueToPolicy";
        string? part = request.QueryString["comp"];
        if (DamagesUploads && part != "blocklist") body[^1] ^= 1;
        if (part == "block")
        {
            _blocks[request.QueryString["blockid"]!] = body;
            response.Headers["x-ms-content-crc64"] = Convert.ToBase64String(Crc64(body));
        }
        else if (part == "blocklist")
        {
            Blobs[key] = [.. XElement.Load(new MemoryStream(body)).Elements().SelectMany(id => _blocks[id.Value])];
        }
        else
        {
            Blobs[key] = body;
            response.Headers["Content-MD5"] = Convert.ToBase64String(CryptographicOperations.HashData(new("MD5"), body));
        }

        if (timesOut) return "500 OperationTimedOut";
        Send(response, 201, "");
        return null;
    }

    private string? Delete(string key, HttpListenerResponse response)
    {
        if (!Blobs.TryRemove(key, out _)) return "404 BlobNotFound";
        Send(response, 202, "");
        return null;
    }

    private string? Read(HttpListenerRequest request, string key, HttpListenerResponse response)
    {
        if (key == Deleted?.Key || !Blobs.TryGetValue(key, out byte[]? bytes)) return "404 BlobNotFound";
        if (key == ArchivedKey) return "409 BlobArchived";
        response.Headers["ETag"] = "\"0x1\"";
        if (IgnoresRanges || request.Headers["x-ms-range"]?.Split('=', '-') is not [_, var from, var to])
        {
            Send(response, 200, bytes);
            return null;
        }

        int start = int.Parse(from, CultureInfo.InvariantCulture);
        int end = Math.Min(int.Parse(to, CultureInfo.InvariantCulture) + 1, bytes.Length);
        if (start >= end) return "416 InvalidRange";
        response.Headers["Content-Range"] = $"bytes {start}-{end - 1}/{bytes.Length}";
        Send(response, 206, bytes[start..end]);
        return null;
    }

    // As with a hierarchical namespace, directories are listed too. Every second page is empty, and the others have one entry.
    private string? List(HttpListenerRequest request, HttpListenerResponse response)
    {
        string include = request.QueryString["include"]?.ToLowerInvariant() ?? "";
        IEnumerable<string> directories =
            Blobs.Keys.Where(static key => key.Contains('/')).Select(static key => key[..key.LastIndexOf('/')]);
        string[] keys =
        [
            .. Blobs.Keys.Union(directories).Where(key => key.StartsWith(request.QueryString["prefix"] ?? "", StringComparison.Ordinal))
                .Where(key => key != Deleted?.Key || include.Contains(Deleted.Value.Include)).Order(StringComparer.Ordinal),
        ];
        int page = int.Parse(request.QueryString["marker"] ?? "0", CultureInfo.InvariantCulture);
        XElement results = new(
            "EnumerationResults", new XAttribute("ServiceEndpoint", Address), new XAttribute("ContainerName", "container"),
            new XElement("Blobs", keys.Skip(page / 2).Take(page % 2).Select(key => Describe(key, include.Contains("metadata")))),
            new XElement("NextMarker", page < 2 * keys.Length ? page + 1 : null));
        Send(response, 200, Encoding.UTF8.GetBytes(Listing ?? results.ToString(SaveOptions.DisableFormatting)));
        return null;
    }

    private XElement Describe(string key, bool hasMetadata) => new(
        "Blob", new XElement("Name", key),
        new XElement(
            "Properties", new XElement("Last-Modified", $"{DateTimeOffset.UtcNow:R}"), new XElement("Etag", "0x1"),
            new XElement("Content-Length", Blobs.GetValueOrDefault(key)?.Length ?? 0),
            new XElement("AccessTier", key == ArchivedKey ? "Archive" : "Hot")),
        hasMetadata ? new XElement("Metadata", Blobs.ContainsKey(key) ? null : new XElement("hdi_isfolder", "true")) : null);
}
