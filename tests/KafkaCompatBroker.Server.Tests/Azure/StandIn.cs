using System.Net;
using System.Text;

namespace KafkaCompatBroker.Azure.Tests;

/// <summary>An HTTP server on loopback.</summary>
internal abstract class StandIn : IDisposable
{
    private readonly HttpListener _listener = new();

    protected StandIn()
    {
        _listener.Prefixes.Add(Address + "/");
        _listener.Start();
        _ = Task.Run(ServeAsync);
    }

    public string Address { get; } = $"http://127.0.0.1:{Ports.Next()}";

    public void Dispose() => _listener.Close();

    protected static void Send(HttpListenerResponse response, int status, string text) =>
        Send(response, status, Encoding.UTF8.GetBytes(text));

    protected static void Send(HttpListenerResponse response, int status, byte[] body)
    {
        response.StatusCode = status;
        response.Close(body, willBlock: true);
    }

    protected abstract void Respond(HttpListenerRequest request, byte[] body, HttpListenerResponse response);

    private async Task ServeAsync()
    {
        while (_listener.IsListening)
        {
            HttpListenerContext call = await _listener.GetContextAsync();
            _ = Task.Run(async () =>
            {
                using MemoryStream body = new();
                await call.Request.InputStream.CopyToAsync(body);
                lock (_listener) Respond(call.Request, body.ToArray(), call.Response);
            });
        }
    }
}
