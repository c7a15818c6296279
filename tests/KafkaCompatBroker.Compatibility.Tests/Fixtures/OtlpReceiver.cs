using System.Collections.Concurrent;
using System.Net;
using System.Text;
using KafkaCompatBroker.Broker.Handlers;

namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>A fake OpenTelemetry collector on loopback. It keeps the http/protobuf exports that carry its key.</summary>
internal sealed class OtlpReceiver : IDisposable
{
    public const string Headers = "key=secret";

    private readonly HttpListener _listener = new();
    private readonly ConcurrentQueue<(string? Path, byte[] Body)> _received = [];

    public OtlpReceiver()
    {
        _listener.Prefixes.Add(Address);
        _listener.Start();
        _ = ReceiveAsync();
    }

    public string Address { get; } = $"http://127.0.0.1:{Ports.Next()}/";

    /// <summary>The values of each export of metrics, oldest first.</summary>
    public IEnumerable<List<PushedValue>> Metrics => Bodies("metrics").Select(static body => PushedMetrics.Read(body));

    /// <summary>Whether the exports of a signal contain a text.</summary>
    public bool Has(string signal, string text) => Bodies(signal).Any(body => body.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0);

    public void Dispose() => _listener.Close();

    private IEnumerable<byte[]> Bodies(string signal) =>
        _received.Where(entry => entry.Path == $"/v1/{signal}").Select(static entry => entry.Body);

    private async Task ReceiveAsync()
    {
        while (_listener.IsListening)
        {
            var call = await _listener.GetContextAsync();
            var body = new MemoryStream();
            await call.Request.InputStream.CopyToAsync(body);
            if ($"key={call.Request.Headers["key"]}" == Headers)
            {
                _received.Enqueue((call.Request.RawUrl, body.ToArray()));
            }
            else
            {
                call.Response.StatusCode = (int)HttpStatusCode.Unauthorized;
            }

            call.Response.Close();
        }
    }
}
