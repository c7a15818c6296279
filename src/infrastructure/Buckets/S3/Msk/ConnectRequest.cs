using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Amazon.Runtime;

namespace KafkaCompatBroker.S3.Msk;

/// <summary>
/// The request kafka-cluster:Connect, signed in its query with AWS Signature Version 4. It is never sent: the broker gets it as proof of
/// the identity. The SDK signs queries only in its internal namespace.
/// </summary>
internal sealed class ConnectRequest
{
    private const string Algorithm = "AWS4-HMAC-SHA256";
    private const string LifetimeSeconds = "900";
    private const string UserAgent = "KafkaCompatBroker";

    private readonly string _host;

    // The signature needs them ordered by name.
    private readonly List<KeyValuePair<string, string>> _parameters;

    public ConnectRequest(string host, string region, ImmutableCredentials keys, DateTimeOffset now)
    {
        _host = host;
        string timestamp = now.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        string scope = $"{timestamp[..8]}/{region}/kafka-cluster/aws4_request";
        _parameters =
        [
            new("Action", "kafka-cluster:Connect"),
            new("X-Amz-Algorithm", Algorithm),
            new("X-Amz-Credential", $"{keys.AccessKey}/{scope}"),
            new("X-Amz-Date", timestamp),
            new("X-Amz-Expires", LifetimeSeconds),
        ];
        if (keys.UseToken) _parameters.Add(new("X-Amz-Security-Token", keys.Token));
        _parameters.Add(new("X-Amz-SignedHeaders", "host"));

        string canonical = $"GET\n/\n{Query()}\nhost:{host}\n\nhost\n{Hash("")}";
        byte[] key = Encoding.UTF8.GetBytes("AWS4" + keys.SecretKey);
        foreach (string part in scope.Split('/')) key = Sign(key, part);
        byte[] signature = Sign(key, $"{Algorithm}\n{timestamp}\n{scope}\n{Hash(canonical)}");
        _parameters.Add(new("X-Amz-Signature", Convert.ToHexStringLower(signature)));
    }

    /// <summary>The token of OAUTHBEARER.</summary>
    public string ToToken() => Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"https://{_host}/?{Query()}&User-Agent={UserAgent}"));

    /// <summary>The message of AWS_MSK_IAM.</summary>
    public byte[] ToJson()
    {
        ArrayBufferWriter<byte> message = new();
        using Utf8JsonWriter json = new(message);
        json.WriteStartObject();
        json.WriteString("version", "2020_10_22");
        json.WriteString("host", _host);
        json.WriteString("user-agent", UserAgent);
        foreach ((string name, string value) in _parameters) json.WriteString(name.ToLowerInvariant(), value);
        json.WriteEndObject();
        json.Flush();
        return message.WrittenSpan.ToArray();
    }

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static byte[] Sign(byte[] key, string text) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text));

    private string Query() => string.Join('&', _parameters.ConvertAll(static pair => $"{pair.Key}={Uri.EscapeDataString(pair.Value)}"));
}
