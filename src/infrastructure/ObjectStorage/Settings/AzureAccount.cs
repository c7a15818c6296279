using System.Buffers.Text;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.ObjectStorage.Settings;

/// <summary>A storage account with its secret, if it has one. No message shows a value, because a secret may be in a wrong place.</summary>
public sealed class AzureAccount
{
    private const string PublicCloud = "core.windows.net";

    // What UseDevelopmentStorage=true stands for. Microsoft publishes this key; only emulators take it.
    private const string Emulator = "BlobEndpoint=http://127.0.0.1:10000/devstoreaccount1;AccountName=devstoreaccount1;"
        + "AccountKey=Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw==";

    private static readonly string[] KnownParts =
        ["DefaultEndpointsProtocol", "AccountName", "AccountKey", "EndpointSuffix", "SharedAccessSignature"];

    internal AzureAccount(Uri? givenEndpoint, string? name, string? key, string? sasToken)
    {
        GivenEndpoint = givenEndpoint?.GetLeftPart(UriPartial.Path).TrimEnd('/');
        Name = name;
        Key = key;
        SasToken = sasToken;
    }

    /// <summary>The URL of the blob service, without a final slash.</summary>
    public string? Endpoint => GivenEndpoint ?? (Name is null ? null : $"https://{Name}.blob.{PublicCloud}");

    public string? Name { get; }

    public string? Key { get; }

    /// <summary>A query, without the question mark.</summary>
    public string? SasToken { get; }

    internal string? GivenEndpoint { get; }

    internal bool HasSecret => (Key ?? SasToken) is not null;

    /// <param name="source">The property or variable, for messages.</param>
    internal static AzureAccount Parse(string connectionString, string source)
    {
        bool isEmulator = connectionString.TrimEnd(';').Equals("UseDevelopmentStorage=true", StringComparison.OrdinalIgnoreCase);
        Dictionary<string, string> parts = new(StringComparer.OrdinalIgnoreCase);
        const StringSplitOptions Trimmed = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        foreach (string part in (isEmulator ? Emulator : connectionString).Split(';', Trimmed))
        {
            // The portal's strings also have the endpoints of queues, tables and files.
            if (part.Split('=', 2) is [var name, var value] && parts.TryAdd(name, value)
                && (KnownParts.Contains(name, parts.Comparer) || name.EndsWith("Endpoint", StringComparison.OrdinalIgnoreCase)))
            {
                continue;
            }

            throw new BrokerConfigException(
                $"{source}: expected NAME=VALUE with semicolons between, each once: BlobEndpoint, {string.Join(", ", KnownParts)}.");
        }

        string? account = CheckName(parts.GetValueOrDefault("AccountName"), $"AccountName in {source}");
        string? key = CheckKey(parts.GetValueOrDefault("AccountKey"), $"AccountKey in {source}");
        string? token = CheckSasToken(parts.GetValueOrDefault("SharedAccessSignature"), $"SharedAccessSignature in {source}");
        if ((key is null) == (token is null))
        {
            throw new BrokerConfigException($"{source} needs either AccountKey or SharedAccessSignature.");
        }

        string? endpoint = parts.GetValueOrDefault("BlobEndpoint");
        if (account is null && (key is not null || endpoint is null)) throw new BrokerConfigException($"{source} lacks AccountName.");
        endpoint ??= $"{parts.GetValueOrDefault("DefaultEndpointsProtocol", "https")}://{account}.blob."
            + parts.GetValueOrDefault("EndpointSuffix", PublicCloud);
        return new(StoreProperties.ParseUrl(endpoint, $"The endpoint in {source}"), account, key, token);
    }

    internal static string? CheckName(string? name, string source) =>
        name is null || (name.Length is >= 3 and <= 24 && name.All(IsLowerOrDigit)) ? name
        : throw new BrokerConfigException($"{source}: the name of an account has 3 to 24 lowercase letters and digits.");

    internal static string? CheckKey(string? key, string source) => key is null || (key != "" && Base64.IsValid(key)) ? key
        : throw new BrokerConfigException($"{source}: expected an access key of the account, which is Base64.");

    internal static string? CheckSasToken(string? token, string source)
    {
        token = token?.TrimStart('?');
        static bool FitsQuery(char letter) => letter is > ' ' and <= '~' and not ('?' or '#');
        return token is null || ($"&{token}".Contains("&sig=", StringComparison.Ordinal) && token.All(FitsQuery))
            ? token : throw new BrokerConfigException($"{source}: expected a SAS token such as sv=...&sig=..., without a URL before it.");
    }

    internal static bool IsLowerOrDigit(char letter) => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter);
}
