using System.Net;
using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security.SignOn;

/// <summary>
/// An OAuth client through which people log in. Each call throws an <see cref="IOException"/> without secrets in its message if it fails.
/// None that may have succeeded is retried, because an issuer ends a log-in whose code or refresh token is used twice. Thread-safe.
/// </summary>
/// <param name="properties">For timeouts, the proxy, and the trust store in the login module.</param>
public sealed class IssuerClient(string issuer, string id, ListenerProperties properties, Action<string> warn)
{
    private const string Revocation = "revocation_endpoint";

    private volatile IssuerMetadata? _metadata;

    public string Issuer => issuer;

    public string Id => id;

    /// <summary>Null for a public client.</summary>
    public string? Secret { private get; init; }

    /// <summary>The scopes to request, separated by blanks; empty if they are not known.</summary>
    public string Scope { get; init; } = "";

    /// <summary>The API that tokens are for (RFC 8707), which each request for a token must repeat; null if none is named.</summary>
    public string? Resource { get; init; }

    public async Task<IssuerMetadata> DiscoverAsync() => _metadata ??=
        new(issuer, await SendAsync("issuer", $"{issuer.TrimEnd('/')}/.well-known/openid-configuration", [], null).WithoutHostPool());

    /// <summary>Keeps the refresh token unless the issuer rotates it.</summary>
    public async Task<IssuedTokens> RefreshAsync(string token)
    {
        try
        {
            // Entra ID needs the scope to know the API.
            return await RequestAsync(Scope == "" ? [] : new() { ["scope"] = Scope }).WithoutHostPool();
        }
        catch (IssuerRefusedException cause) when (cause.Error is "invalid_scope" or "invalid_request" && Scope != "")
        {
            // The issuer had granted less, or takes no scope here, as Salesforce. Without one it grants the same again (RFC 6749, 6).
            return await RequestAsync([]).WithoutHostPool();
        }

        async Task<IssuedTokens> RequestAsync(Dictionary<string, string> form)
        {
            form["refresh_token"] = token;
            IssuedTokens issued = await GrantAsync("refresh_token", form).WithoutHostPool();
            return new(issued.Access, issued.Refresh ?? token);
        }
    }

    /// <summary>Makes a refresh token invalid (RFC 7009). Returns false if the issuer does not offer that.</summary>
    public async Task<bool> RevokeAsync(string token)
    {
        if (!(await DiscoverAsync().WithoutHostPool()).Has(Revocation)) return false;
        await PostAsync(Revocation, new() { ["token"] = token, ["token_type_hint"] = "refresh_token" }).WithoutHostPool();
        return true;
    }

    public async Task<IssuedTokens> GrantAsync(string type, Dictionary<string, string> form)
    {
        form["grant_type"] = type;
        if (Resource is not null) form["resource"] = Resource;
        JsonElement fields = await PostAsync("token_endpoint", form).WithoutHostPool();
        return new(
            fields.Text("access_token") ?? throw new IOException($"The response of {issuer} has no access_token."),
            fields.Text("refresh_token") is { Length: > 0 } refresh ? refresh : null);
    }

    /// <param name="endpoint">Its name in the discovery document.</param>
    public async Task<JsonElement> PostAsync(string endpoint, Dictionary<string, string> form)
    {
        IssuerMetadata metadata = await DiscoverAsync().WithoutHostPool();
        string? basic = Secret is null || metadata.NeedsSecretInForm ? null
            : Convert.ToBase64String(Encoding.UTF8.GetBytes($"{WebUtility.UrlEncode(id)}:{WebUtility.UrlEncode(Secret)}"));
        if (basic is null) form["client_id"] = id;
        if (basic is null && Secret is not null) form["client_secret"] = Secret;
        string[] secretFields = ["code", "code_verifier", "refresh_token", "device_code", "token"];
        string?[] secrets = [Secret, basic, .. secretFields.Select(form.GetValueOrDefault)];
        return await SendAsync(endpoint, metadata.Endpoint(endpoint), secrets, request =>
        {
            request.Method = HttpMethod.Post;
            request.Content = new FormUrlEncodedContent(form);
            if (basic is not null) request.Headers.Authorization = new("Basic", basic);
        }).WithoutHostPool();
    }

    private async Task<JsonElement> SendAsync(string name, string url, string?[] secrets, Action<HttpRequestMessage>? fill)
    {
        try
        {
            IssuerEndpoint endpoint = new(properties, name, url, properties.JaasModule(SaslMechanisms.OAuth), warn)
            {
                BackoffMs = 0,
                BackoffMsMax = 0,
                Secrets = secrets,
            };
            bool respondsWithJson = name != Revocation;
            name = endpoint.Name;
            string body = await endpoint.SendAsync(fill).WithoutHostPool();
            return respondsWithJson ? JsonText.ObjectOf(Encoding.UTF8.GetBytes(body)) : default;
        }
        catch (IssuerRefusedException cause)
        {
            throw new IssuerRefusedException(cause.Error, $"{name}: {cause.Message}");
        }
        catch (Exception cause) when (OperatorInput.IsUnreadable(cause) || cause is BrokerConfigException)
        {
            // The issuer may have moved its endpoints.
            _metadata = null;
            throw new IOException($"{name}: {cause.Message}", cause);
        }
    }
}
