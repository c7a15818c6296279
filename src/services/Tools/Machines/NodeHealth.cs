using System.Text.Json;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Network.Connecting;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>The response of /health/ready of a node on this machine.</summary>
/// <param name="Voters">Named while the node has no leader or cannot use a peer.</param>
internal sealed record NodeHealth(bool IsReady, string? Voters, string Text)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Null if the node does not respond, or has no HTTP listener.</summary>
    public static NodeHealth? Read(BrokerConfig node) => node.Observation is { Port: { } port, Host: var host } http
        ? Read($"http{(http.Console.HasTls ? "s" : "")}://{NodeIdentity.Join(host is "" or "0.0.0.0" or "::" ? "localhost" : host, port)}")
        : null;

    public static NodeHealth? Read(string origin)
    {
        // The certificate does not name localhost. The request has no secret, and does not leave the machine.
        HttpClientHandler handler = new()
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ServerCertificateCustomValidationCallback = HttpClientHandler.DangerousAcceptAnyServerCertificateValidator,
        };
        using HttpClient client = HttpClients.Create(handler, Timeout);
        try
        {
            using HttpResponseMessage response = client.Send(new(HttpMethod.Get, $"{origin}/health/ready"));
            using JsonDocument body = JsonDocument.Parse(response.Content.ReadAsStream());
            string? voters = body.RootElement.TryGetProperty("voters", out JsonElement list) ? list.GetString() : null;
            return new(response.IsSuccessStatusCode, voters, body.RootElement.GetRawText());
        }
        catch (Exception cause) when (cause is HttpRequestException or OperationCanceledException or JsonException)
        {
            return null;
        }
    }
}
