using System.Text.Json;
using KafkaCompatBroker.Security.OAuth;

namespace KafkaCompatBroker.Security.SignOn;

/// <summary>The discovery document of an issuer (OpenID Connect Discovery 1.0).</summary>
public sealed class IssuerMetadata
{
    private readonly string _issuer;
    private readonly JsonElement _fields;

    /// <exception cref="IOException">It is that of another issuer.</exception>
    internal IssuerMetadata(string issuer, JsonElement fields)
    {
        _issuer = issuer;
        _fields = fields;
        if (fields.Text("issuer") == issuer) return;
        throw new IOException(
            $"The discovery document of \"{issuer}\" names the issuer \"{JsonText.Printable(fields.Text("issuer") ?? "")}\". "
            + "Both must be the same, also in a slash at the end.");
    }

    /// <summary>Otherwise the client authenticates by HTTP Basic, which is the default of the standard.</summary>
    internal bool NeedsSecretInForm =>
        _fields.TryGetProperty("token_endpoint_auth_methods_supported", out JsonElement methods) && methods.ValueKind == JsonValueKind.Array
        && methods.EnumerateArray().Select(static method => $"{method}").ToArray() is var names
        && names.Contains("client_secret_post") && !names.Contains("client_secret_basic");

    internal bool Has(string endpoint) => _fields.Text(endpoint) is not null;

    /// <summary>Only an issuer that has no HTTPS itself may have endpoints without it.</summary>
    /// <exception cref="IOException">The issuer has none that can be used.</exception>
    public string Endpoint(string name) => Uri.TryCreate(_fields.Text(name), UriKind.Absolute, out Uri? address)
        && (address.Scheme == "https" || (address.Scheme == "http" && _issuer.StartsWith("http:", StringComparison.Ordinal)))
            ? address.AbsoluteUri : throw new IOException($"The discovery document of {_issuer} has no {name} with HTTPS.");
}
