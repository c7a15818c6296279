using System.Collections;
using System.Globalization;
using System.Net;
using System.Text.Json;
using KafkaCompatBroker.Buckets;
using KafkaCompatBroker.Network.Connecting;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.Azure;

/// <summary>The request for an identity's token. One identity is chosen, and no other is tried if it fails.</summary>
internal sealed class TokenRequest
{
    private const string Resource = "https://storage.azure.com/";
    private const string TokenFile = "AZURE_FEDERATED_TOKEN_FILE";
    private const string ClientSecret = "AZURE_CLIENT_SECRET";
    private const string AppEndpoint = "IDENTITY_ENDPOINT";
    private const string MetadataHost = "AZURE_POD_IDENTITY_AUTHORITY_HOST";
    private const int BytesMax = 1024 * 1024;

    // Less than the silence that ends a call to the store, so that the message names the issuer.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    // Entra ID's tokens last between an hour and a day.
    private static readonly TimeSpan LifeMax = TimeSpan.FromDays(1);

    private readonly string _identity;
    private readonly HttpRequestMessage _message;

    private TokenRequest(string identity, HttpRequestMessage message) => (_identity, _message) = (identity, message);

    private bool IsManaged => _message.Method == HttpMethod.Get;

    /// <exception cref="IdentityException">There is no identity, or its variables are incomplete.</exception>
    public static TokenRequest Choose(AzureSettings settings, Uri container, IDictionary environment)
    {
        Variables variables = new(environment);
        string? clientId = settings.ClientId ?? variables.Find("AZURE_CLIENT_ID");
        TokenRequest request = settings.Identity switch
        {
            AzureIdentityKind.Managed => OfManagedIdentity(variables, clientId),
            AzureIdentityKind.Workload => OfWorkloadIdentity(variables, clientId),
            _ when variables.Find(ClientSecret) is { } secret =>
                OfApplication("the service principal", variables, clientId, [new("client_secret", secret)]),
            _ when variables.FirstSet("AZURE_CLIENT_CERTIFICATE_PATH", "AZURE_USERNAME") is { } name =>
                throw new IdentityException($"{name} is not supported. Use a managed identity, a workload identity or {ClientSecret}"),
            _ when variables.Find(TokenFile) is not null => OfWorkloadIdentity(variables, clientId),
            _ when variables.FirstSet(AppEndpoint, MetadataHost) is not null => OfManagedIdentity(variables, clientId),
            _ => throw new IdentityException(
                "there are no credentials. Set storage.azure.connection.string or storage.azure.sas.token, "
                + $"or {AzureSettings.IdentityName}=managed for the identity of this virtual machine"),
        };
        return IsPrivate(container) ? request : throw new IdentityException("an identity's token is sent only by https");
    }

    /// <exception cref="IdentityException">The issuer has failed or refused.</exception>
    public async Task<(string Token, TimeSpan Life)> SendAsync(TimeProvider time)
    {
        using HttpRequestMessage message = _message;
        SocketsHttpHandler handler = BucketConnections.CreateHandler();

        // The issuer of a managed identity is on this machine, and refuses what comes through a proxy.
        handler.UseProxy = !IsManaged;
        using HttpClient http = HttpClients.Create(handler, Timeout, BytesMax);
        try
        {
            using HttpResponseMessage response = await http.SendAsync(message).ConfigureAwait(false);
            Dictionary<string, string> fields = ReadFields(await response.Content.ReadAsByteArrayAsync().ConfigureAwait(false));
            if (!response.IsSuccessStatusCode) throw Refusal(response, fields, time);
            double? seconds = Number(fields, "expires_in") ?? (Number(fields, "expires_on") - time.GetUtcNow().ToUnixTimeSeconds());
            return fields.GetValueOrDefault("access_token") is { Length: > 0 } token && !token.Any(char.IsControl) && seconds is { } left
                ? (token, TimeSpan.FromSeconds(Math.Clamp(left, 0, LifeMax.TotalSeconds)))
                : throw Failure("the response lacks the token or its expiry", ObjectStoreError.Retriable);
        }
        catch (Exception cause) when (cause is HttpRequestException or IOException or OperationCanceledException)
        {
            throw Failure(BlobErrors.DescribeTransport(cause), ObjectStoreError.Retriable);
        }
    }

    private static bool IsPrivate(Uri url) => url.Scheme == Uri.UriSchemeHttps || url.IsLoopback;

    private static TokenRequest OfManagedIdentity(Variables variables, string? clientId)
    {
        // Service Fabric, Azure Arc and Cloud Shell each have a protocol of their own. App Service sets MSI_ENDPOINT too.
        bool isApp = variables.Find(AppEndpoint) is not null;
        if ((isApp ? variables.FirstSet("IDENTITY_SERVER_THUMBPRINT", "IMDS_ENDPOINT") : variables.FirstSet("MSI_ENDPOINT")) is { } name)
        {
            throw new IdentityException($"the kind of managed identity that sets {name} is not supported. Use a SAS token");
        }

        string endpoint = isApp ? $"{variables.Url(AppEndpoint)}?api-version=2019-08-01"
            : $"{variables.Url(MetadataHost) ?? "http://169.254.169.254"}/metadata/identity/oauth2/token?api-version=2018-02-01";
        string client = clientId is null ? "" : $"&client_id={Uri.EscapeDataString(clientId)}";
        HttpRequestMessage message = new(HttpMethod.Get, $"{endpoint}&resource={Uri.EscapeDataString(Resource)}{client}");
        if (isApp) message.Headers.TryAddWithoutValidation("X-IDENTITY-HEADER", variables.Required("IDENTITY_HEADER"));
        else message.Headers.Add("Metadata", "true");
        return new("the managed identity", message);
    }

    // Kubernetes replaces the file before its token expires, so it is read for each request.
    private static TokenRequest OfWorkloadIdentity(Variables variables, string? clientId)
    {
        string path = variables.Find(TokenFile) ?? throw new IdentityException(
            $"the workload identity needs {TokenFile}. In AKS, give the pod the label azure.workload.identity/use=true");
        try
        {
            using StreamReader file = new(path);
            char[] text = new char[BytesMax / 16];
            return OfApplication(
                "the workload identity", variables, clientId,
                [
                    new("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"),
                    new("client_assertion", new string(text, 0, file.ReadBlock(text)).Trim()),
                ]);
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            // The variable may hold the token itself, by mistake.
            throw new IdentityException($"the file that {TokenFile} names is missing or cannot be read");
        }
    }

    private static TokenRequest OfApplication(string identity, Variables variables, string? clientId, KeyValuePair<string, string>[] proof)
    {
        const string Authority = "AZURE_AUTHORITY_HOST";
        string tenant = Uri.EscapeDataString(variables.Required("AZURE_TENANT_ID"));
        Uri url = new($"{variables.Url(Authority) ?? "https://login.microsoftonline.com"}/{tenant}/oauth2/v2.0/token");
        if (!IsPrivate(url)) throw new IdentityException($"{Authority} must begin with https://");
        KeyValuePair<string, string>[] form =
        [
            new("grant_type", "client_credentials"), new("scope", Resource + ".default"),
            new("client_id", clientId ?? variables.Required("AZURE_CLIENT_ID")), .. proof,
        ];
        return new(identity, new(HttpMethod.Post, url) { Content = new FormUrlEncodedContent(form) });
    }

    // Some issuers write numbers as strings. Of a list, the first item counts.
    private static Dictionary<string, string> ReadFields(byte[] json)
    {
        Dictionary<string, string> fields = [];
        try
        {
            using var document = JsonDocument.Parse(json);
            foreach (JsonProperty field in document.RootElement.EnumerateObject())
            {
                JsonElement value = field.Value;
                fields[field.Name] = (value.ValueKind == JsonValueKind.Array ? value.EnumerateArray().FirstOrDefault() : value).ToString();
            }
        }
        catch (Exception cause) when (cause is JsonException or InvalidOperationException)
        {
            // The caller reports what is missing.
        }

        return fields;
    }

    private static long? Number(Dictionary<string, string> fields, string name) =>
        long.TryParse(fields.GetValueOrDefault(name), CultureInfo.InvariantCulture, out long number) ? number : null;

    private IdentityException Refusal(HttpResponseMessage response, Dictionary<string, string> fields, TimeProvider time)
    {
        HttpStatusCode status = response.StatusCode;
        TimeSpan? retryAfter = response.Headers.RetryAfter?.Delta ?? (response.Headers.RetryAfter?.Date - time.GetUtcNow());

        // The metadata service responds with 404 or 410 while it is being updated.
        bool isRetriable = BlobErrors.IsRetriable(status) || (IsManaged && status is HttpStatusCode.NotFound or HttpStatusCode.Gone);
        string reason = $"it responded with HTTP {(int)status} {BlobErrors.Code(fields.GetValueOrDefault("error"))}".TrimEnd()
            + (Number(fields, "error_codes") is { } code ? $" (AADSTS{code})" : "");
        return isRetriable ? Failure(reason, ObjectStoreError.Retriable, retryAfter) : Failure(
            $"{reason}. Check the client id, and " + (IsManaged ? "that the identity is assigned" : "the tenant and the credential"),
            ObjectStoreError.Refused, retryAfter);
    }

    private IdentityException Failure(string reason, ObjectStoreError error, TimeSpan? retryAfter = null) =>
        new($"{_identity} got no token from {_message.RequestUri!.Authority}: {reason}", error) { RetryAfter = retryAfter };

    private sealed class Variables(IDictionary environment)
    {
        public string? Find(string name) => (environment[name] as string)?.Trim() is { Length: > 0 } value ? value : null;

        public string Required(string name) => Find(name) ?? throw new IdentityException($"the identity needs the variable {name}");

        public string? FirstSet(params string[] names) => Array.Find(names, name => Find(name) is not null);

        public string? Url(string name) => Find(name) is not { } text ? null
            : Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url is { Scheme: "http" or "https", Query: "" } ? text.TrimEnd('/')
            : throw new IdentityException($"{name} is no http or https URL without a query");
    }
}
