using System.Collections.Concurrent;
using System.Net;
using System.Text;
using KafkaCompatBroker.ObjectStorage.Objects;
using static KafkaCompatBroker.Azure.Tests.TestStores;
using static KafkaCompatBroker.Testing.StoreContract;

namespace KafkaCompatBroker.Azure.Tests;

/// <summary>In the variables, ISSUER is a stand-in on loopback. Every row that has an identity names it.</summary>
public sealed class IdentityTests : IDisposable
{
    private const string App = "IDENTITY_ENDPOINT=ISSUER/token IDENTITY_HEADER=hush";
    private const string Entra = "AZURE_AUTHORITY_HOST=ISSUER/ AZURE_TENANT_ID=tenant AZURE_CLIENT_ID=client ";
    private const string Workload = Entra + "AZURE_FEDERATED_TOKEN_FILE=DIRECTORY/token";

    private readonly StandInContainer _container = new();
    private readonly Issuer _issuer = new();
    private readonly ScratchDirectory _files = new();
    private readonly FakeTimeProvider _time = new();

    public IdentityTests()
    {
        _files.Write("token", "hush-1\n");
        _container.Authenticates = static header => header?.StartsWith("Bearer hush-token-", StringComparison.Ordinal) == true;
    }

    public void Dispose()
    {
        _container.Dispose();
        _issuer.Dispose();
        _files.Dispose();
    }

    [Theory]
    [InlineData("", App, "GET /token?api-version=2019-08-01&resource=https://storage.azure.com/ hush")]
    [InlineData(
        "identity=managed client.id=own", "AZURE_POD_IDENTITY_AUTHORITY_HOST=ISSUER " + Workload,
        "GET /metadata/identity/oauth2/token?api-version=2018-02-01&resource=https://storage.azure.com/&client_id=own true")]
    [InlineData(
        "", Workload,
        "POST /tenant/oauth2/v2.0/token grant_type=client_credentials&scope=https://storage.azure.com/.default&client_id=client"
            + "&client_assertion_type=urn:ietf:params:oauth:client-assertion-type:jwt-bearer&client_assertion=hush-1")]
    [InlineData(
        "", Entra + "AZURE_CLIENT_SECRET=hush",
        "POST /tenant/oauth2/v2.0/token grant_type=client_credentials&scope=https://storage.azure.com/.default&client_id=client"
            + "&client_secret=hush")]
    public async Task Concurrent_calls_share_one_token_of_the_chosen_identity(string properties, string variables, string request)
    {
        using AzureStore store = Store(variables, properties);

        await Task.WhenAll(Enumerable.Range(0, 8).Select(index => store.PutAsync($"{index}", 1)));

        Assert.Equal([request], _issuer.Requests);
    }

    [Fact]
    public async Task A_rejected_token_is_replaced_within_the_call_and_the_file_is_read_again()
    {
        using AzureStore store = Store(Workload);
        await store.PutAsync("a", 1);
        _files.Write("token", "hush-2");
        _container.Authenticates = static header => header == "Bearer hush-token-2";

        Assert.True(await store.PutAsync("a", 1000));

        Assert.Equal(Bytes(1000), _container.Blobs["a"]);
        Assert.EndsWith("client_assertion=hush-2", _issuer.Requests.Last());
    }

    [Theory]
    [InlineData(App)]
    [InlineData(Workload)]
    public async Task A_token_serves_through_an_outage_of_its_issuer_until_it_expires(string variables)
    {
        using AzureStore store = Store(variables);
        await store.PutAsync("a", 1);
        _issuer.Status = 503;

        _time.Advance(TimeSpan.FromMinutes(40));
        await store.PutAsync("a", 1);
        await UntilAsync(() => _issuer.Requests.Count == 2);
        _time.Advance(TimeSpan.FromMinutes(20));

        Assert.Contains("got no token", await FailsAsync(ObjectStoreError.Retriable, () => store.PutAsync("a", 1)));
        _issuer.Status = 200;
        _time.Advance(TimeSpan.FromSeconds(30));
        await store.PutAsync("a", 1);
    }

    [Theory]
    [InlineData(429, null, new[] { 1, 2, 4, 8, 16, 30, 30 })]
    [InlineData(401, null, new[] { 1, 2 })]
    [InlineData(503, "soon", new[] { 1, 2 })]
    [InlineData(429, "0", new[] { 1, 2 })]
    [InlineData(429, "10", new[] { 10, 10, 10, 10, 16 })]
    [InlineData(503, "Sat, 01 Jan 2000 00:02:00 GMT", new[] { 120, 2 })]
    [InlineData(429, "2000000000", new[] { 3600 })]
    public async Task The_issuer_is_left_alone_after_a_failure(int status, string? retryAfter, int[] pausesInSeconds)
    {
        using AzureStore store = Store(Workload);
        (_issuer.Status, _issuer.RetryAfter) = (status, retryAfter);
        ObjectStoreError error = status == 401 ? ObjectStoreError.Refused : ObjectStoreError.Retriable;
        foreach ((int index, int seconds) in pausesInSeconds.Index())
        {
            await FailsAsync(error, () => store.PutAsync("a", 1));
            _time.Advance(TimeSpan.FromSeconds(seconds - 0.5));
            Assert.Contains($"HTTP {status}", await FailsAsync(error, () => store.PutAsync("a", 1)));
            Assert.Equal(index + 1, _issuer.Requests.Count);
            _time.Advance(TimeSpan.FromSeconds(0.5));
        }

        (_issuer.Status, _issuer.RetryAfter) = (200, null);
        await store.PutAsync("a", 1);

        // The next outage begins with the shortest pause again.
        _time.Advance(TimeSpan.FromHours(1));
        _issuer.Status = status;
        await FailsAsync(error, () => store.PutAsync("a", 1));
        _issuer.Status = 200;
        _time.Advance(TimeSpan.FromSeconds(1));
        await store.PutAsync("a", 1);
    }

    [Fact]
    public async Task A_refused_identity_is_named_without_secrets_and_no_other_is_tried()
    {
        using AzureStore store = Store($"{Workload} {App}");
        _issuer.Status = 401;

        string message = await FailsAsync(ObjectStoreError.Refused, () => store.PutAsync("a", 1));

        Assert.Matches(@"the workload identity got no token .* HTTP 401 invalid_client \(AADSTS700213\)", message);
        Assert.DoesNotContain("hush", message);
        Assert.Single(_issuer.Requests);
    }

    [Theory]
    [InlineData("", "", "there are no credentials")]
    [InlineData("identity=workload", App, "needs AZURE_FEDERATED_TOKEN_FILE")]
    [InlineData("", Entra + "AZURE_FEDERATED_TOKEN_FILE=DIRECTORY/hush", "cannot be read")]
    [InlineData("", "AZURE_AUTHORITY_HOST=ISSUER AZURE_CLIENT_SECRET=hush", "AZURE_TENANT_ID")]
    [InlineData("", App + " AZURE_CLIENT_CERTIFICATE_PATH=hush", "AZURE_CLIENT_CERTIFICATE_PATH is not supported")]
    [InlineData("", App + " IDENTITY_SERVER_THUMBPRINT=hush", "IDENTITY_SERVER_THUMBPRINT is not supported")]
    public async Task Without_a_whole_identity_nobody_is_asked(string properties, string variables, string expected)
    {
        using AzureStore store = Store(variables, properties);

        string message = await FailsAsync(ObjectStoreError.Refused, () => store.PutAsync("a", 1));

        Assert.Contains(expected, message);
        Assert.DoesNotContain("hush", message);
        Assert.Empty(_issuer.Requests.Concat(_container.Requests));
    }

    private AzureStore Store(string variables, string properties = "") =>
        Open(_container.Url, properties, variables.Replace("ISSUER", _issuer.Address).Replace("DIRECTORY", _files.Path), _time);

    private sealed class Issuer : StandIn
    {
        // An hour after the start of a FakeTimeProvider.
        private const string ExpiresOn = "\"expires_on\":\"946688400\"";

        public ConcurrentQueue<string> Requests { get; } = [];

        public int Status { get; set; } = 200;

        public string? RetryAfter { get; set; }

        protected override void Respond(HttpListenerRequest request, byte[] body, HttpListenerResponse response)
        {
            int status = Status;
            string? header = request.Headers["X-IDENTITY-HEADER"];
            string proof = header ?? request.Headers["Metadata"] ?? Encoding.UTF8.GetString(body);
            Requests.Enqueue(Uri.UnescapeDataString($"{request.HttpMethod} {request.RawUrl} {proof}"));
            if (RetryAfter is { } pause) response.AddHeader("Retry-After", pause);
            Send(response, status, status == 200
                ? $$"""{"access_token":"hush-token-{{Requests.Count}}",{{(header is null ? "\"expires_in\":3600" : ExpiresOn)}}}"""
                : $$"""{"error":"invalid_client","error_description":"{{proof}}","error_codes":[700213]}""");
        }
    }
}
