using System.Collections.Concurrent;
using System.Net;
using System.Runtime.InteropServices;
using System.Text;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

/// <summary>
/// Runs the executable, because only it completes socket operations on the polling thread, and only its native form lacks reflection.
/// One stand-in on loopback is both STS and the store.
/// </summary>
public sealed class WebIdentityTests
{
    private const string Credentials = """
        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
        <AccessKeyId>issued-key</AccessKeyId><SecretAccessKey>issued-secret</SecretAccessKey>
        <SessionToken>issued-session</SessionToken><Expiration>2099-01-01T00:00:00Z</Expiration>
        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
        """;

    private readonly ConcurrentQueue<string> _stsRequests = [];
    private readonly ConcurrentQueue<(string? Authorization, string? Session)> _storeRequests = [];

    [BrokerExecutableFact]
    public async Task Requests_to_the_store_are_signed_with_the_keys_that_STS_issues_for_the_token()
    {
        string address = $"http://127.0.0.1:{Ports.Next()}/";
        using HttpListener standIn = new() { Prefixes = { address } };
        standIn.Start();
        _ = ServeAsync(standIn);
        using ScratchDirectory home = new();
        using BrokerNode node = new(
        [
            "remote.log.storage.system.enable=true",
            "remote.log.storage.manager.class.name=s3",
            "rsm.config.storage.s3.bucket.name=segments",
            "rsm.config.storage.s3.region=us-east-1",
            $"rsm.config.storage.s3.endpoint.url={address}",
            "rsm.config.storage.s3.path.style.access.enabled=true",
        ]);

        // An empty environment keeps the machine's own credentials and proxies from the SDK.
        CommandResult check = await CommandResult.RunAsync(
            "/usr/bin/env",
            [
                "-i",
                $"DOTNET_ROOT={Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory())}",
                $"HOME={home.Path}",
                "AWS_EC2_METADATA_DISABLED=true",
                $"AWS_ENDPOINT_URL_STS={address}",
                "AWS_ROLE_ARN=arn:aws:iam::123456789012:role/broker",
                $"AWS_WEB_IDENTITY_TOKEN_FILE={home.Write("token", "identity-token")}",
                Path.Combine(Requirements.BrokerHome, "kafka-broker"),
                "check",
                node.PropertiesFile,
            ]);

        Assert.False(_storeRequests.IsEmpty, $"The store got no request:\n{check.Output}\n{check.Errors}");
        Assert.Contains(_stsRequests, request => request.Contains("WebIdentityToken=identity-token", StringComparison.Ordinal));
        Assert.All(_storeRequests, request =>
        {
            Assert.Contains("Credential=issued-key/", request.Authorization, StringComparison.Ordinal);
            Assert.Equal("issued-session", request.Session);
        });
    }

    private async Task ServeAsync(HttpListener listener)
    {
        while (listener.IsListening)
        {
            HttpListenerContext call = await listener.GetContextAsync();
            using StreamReader reader = new(call.Request.InputStream);
            string body = await reader.ReadToEndAsync();
            if (call.Request.RawUrl == "/")
            {
                _stsRequests.Enqueue(body);
                await IssueAsync(call.Response);
            }
            else
            {
                _storeRequests.Enqueue((call.Request.Headers["Authorization"], call.Request.Headers["X-Amz-Security-Token"]));
                call.Response.StatusCode = (int)HttpStatusCode.Forbidden;
            }

            call.Response.Close();
        }
    }

    // The SDK parses with blocking reads. A body that arrives after its headers makes it wait for the socket meanwhile.
    private static async Task IssueAsync(HttpListenerResponse response)
    {
        byte[] body = Encoding.UTF8.GetBytes(Credentials);
        response.ContentLength64 = body.Length;
        await Task.Delay(TimeSpan.FromMilliseconds(500));
        await response.OutputStream.WriteAsync(body.AsMemory(0, 1));
        await Task.Delay(TimeSpan.FromMilliseconds(500));
        await response.OutputStream.WriteAsync(body.AsMemory(1));
    }
}
