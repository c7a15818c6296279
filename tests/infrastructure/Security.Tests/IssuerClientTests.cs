using System.Net;
using System.Text;
using KafkaCompatBroker.Security.SignOn;

namespace KafkaCompatBroker.Security.Tests;

public sealed class IssuerClientTests
{
    [Theory]
    [InlineData("invalid_scope")]
    [InlineData("invalid_request")]
    public async Task A_refresh_does_without_the_scope_if_the_issuer_refuses_it(string error)
    {
        string url = $"http://127.0.0.1:{Ports.Next()}/";
        using HttpListener issuer = new() { Prefixes = { url } };
        issuer.Start();
        _ = Task.Run(async () =>
        {
            while (issuer.IsListening)
            {
                HttpListenerContext call = await issuer.GetContextAsync();
                using StreamReader form = new(call.Request.InputStream);
                (call.Response.StatusCode, string body) = await form.ReadToEndAsync() switch
                {
                    _ when call.Request.UserAgent?.StartsWith("KafkaCompatBroker/", StringComparison.Ordinal) != true => (403, ""),
                    "" => (200, $$"""{"issuer":"{{url}}","token_endpoint":"{{url}}"}"""),
                    var sent when sent.Contains("scope=", StringComparison.Ordinal) => (400, $$"""{"error":"{{error}}"}"""),
                    _ => (200, """{"access_token":"next"}"""),
                };
                call.Response.Close(Encoding.UTF8.GetBytes(body), willBlock: true);
            }
        });
        IssuerClient client = new(url, "tools", ListenerProperties.OfClient(new Dictionary<string, string>()), Assert.Fail) { Scope = "a" };

        Assert.Equal("next", (await client.RefreshAsync("first")).Access);
    }
}
