using System.Collections.Concurrent;
using System.Net;
using System.Runtime.InteropServices;
using System.Text;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

/// <summary>
/// Runs the executable, because its native form lacks reflection. One stand-in on loopback is STS, single sign-on and the store.
/// </summary>
public sealed class S3CredentialTests : IDisposable
{
    private const string Role = "arn:aws:iam::123456789012:role/broker";
    private const string Keys = """
        <Credentials><AccessKeyId>issued-key</AccessKeyId><SecretAccessKey>issued-secret</SecretAccessKey>
        <SessionToken>issued-session</SessionToken><Expiration>2099-01-01T00:00:00Z</Expiration></Credentials>
        """;

    private readonly ScratchDirectory _home = new();
    private readonly ConcurrentQueue<string> _credentialRequests = [];
    private readonly ConcurrentQueue<(string? Authorization, string? Session)> _storeRequests = [];

    public void Dispose() => _home.Dispose();

    [BrokerExecutableFact]
    public async Task A_web_identity_is_exchanged_for_keys()
    {
        await CheckAsync("", $"AWS_ROLE_ARN={Role}", $"AWS_WEB_IDENTITY_TOKEN_FILE={_home.Write("token", "identity-token")}");

        Assert.Contains("WebIdentityToken=identity-token", _credentialRequests.First());
    }

    [BrokerExecutableFact]
    public async Task Each_role_of_a_chain_of_profiles_is_assumed_with_the_keys_of_its_source()
    {
        string program = _home.Write("keys", """echo '{"Version":1,"AccessKeyId":"source-key","SecretAccessKey":"source-secret"}'""");

        await CheckAsync($"""
            [default]
            role_arn = {Role}
            source_profile = middle
            external_id = outside
            [profile middle]
            role_arn = {Role}-middle
            source_profile = program
            [profile program]
            credential_process = /bin/sh {program}
            """);

        Assert.Collection(
            _credentialRequests,
            first => Assert.Matches("Credential=source-key/.*broker-middle", first),
            second => Assert.Matches("Credential=issued-key/.*ExternalId=outside", second));
    }

    [BrokerExecutableFact]
    public async Task The_token_of_a_single_sign_on_is_renewed_and_exchanged_for_keys()
    {
        // The name is the SHA-1 of "work".
        Directory.CreateDirectory(_home[".aws/sso/cache"]);
        _home.Write(".aws/sso/cache/e274eeff768c6396088ec6eb091f4bf4d47ab1e0.json", """
            {"startUrl":"https://example.invalid/start","region":"us-east-1","accessToken":"expired","expiresAt":"2020-01-01T00:00:00Z",
            "clientId":"id","clientSecret":"secret","registrationExpiresAt":"2099-01-01T00:00:00Z","refreshToken":"refresh"}
            """);

        await CheckAsync("""
            [default]
            sso_session = work
            sso_account_id = 123456789012
            sso_role_name = broker
            [sso-session work]
            sso_start_url = https://example.invalid/start
            sso_region = us-east-1
            """);

        Assert.Contains(_credentialRequests, static request => request.StartsWith("renewed-token", StringComparison.Ordinal));
    }

    // The SDK parses with blocking reads. A body that arrives after its headers makes it wait for the socket meanwhile.
    private static async Task IssueAsync(HttpListenerResponse response, string text)
    {
        byte[] body = Encoding.UTF8.GetBytes(text);
        response.ContentLength64 = body.Length;
        await Task.Delay(TimeSpan.FromMilliseconds(300));
        await response.OutputStream.WriteAsync(body.AsMemory(0, 1));
        await Task.Delay(TimeSpan.FromMilliseconds(300));
        await response.OutputStream.WriteAsync(body.AsMemory(1));
    }

    private async Task CheckAsync(string profiles, params string[] variables)
    {
        string address = $"http://127.0.0.1:{Ports.Next()}/";
        using HttpListener standIn = new() { Prefixes = { address } };
        standIn.Start();
        _ = ServeAsync(standIn);
        Directory.CreateDirectory(_home[".aws"]);
        _home.Write(".aws/config", profiles);
        await using var node = NodeCluster.OfOne(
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
                $"HOME={_home.Path}",
                "PATH=/usr/bin:/bin",
                "AWS_EC2_METADATA_DISABLED=true",
                $"AWS_ENDPOINT_URL={address}",
                .. variables,
                Path.Combine(Requirements.BrokerHome, "kafka-broker"),
                "check",
                node.PropertiesFile(),
            ]);

        Assert.False(_storeRequests.IsEmpty, $"The store got no request:\n{check.Output}\n{check.Errors}");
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
            string action = body.Contains("WebIdentity", StringComparison.Ordinal) ? "AssumeRoleWithWebIdentity" : "AssumeRole";
            string? issued = call.Request.Url!.AbsolutePath switch
            {
                "/" => $"<{action}Response><{action}Result>{Keys}</{action}Result></{action}Response>",
                "/token" => """{"accessToken":"renewed-token","expiresIn":3600,"refreshToken":"next","tokenType":"Bearer"}""",
                "/federation/credentials" => """
                    {"roleCredentials":{"accessKeyId":"issued-key","secretAccessKey":"issued-secret","sessionToken":"issued-session",
                    "expiration":4070908800000}}
                    """,
                _ => null,
            };
            var headers = call.Request.Headers;
            if (issued is not null)
            {
                _credentialRequests.Enqueue($"{headers["x-amz-sso_bearer_token"]}{headers["Authorization"]} {body}");
                await IssueAsync(call.Response, issued);
            }
            else
            {
                _storeRequests.Enqueue((headers["Authorization"], headers["X-Amz-Security-Token"]));
                call.Response.StatusCode = (int)HttpStatusCode.Forbidden;
            }

            call.Response.Close();
        }
    }
}
