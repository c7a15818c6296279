using System.Text.Json;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>Where the tokens of a listener have their groups.</summary>
/// <param name="Path">The name of a claim, or of nested claims with dots between them.</param>
/// <param name="Prefix">Goes before each name, so that the groups of two issuers differ.</param>
public sealed record GroupsClaim(string Path, string Prefix)
{
    /// <summary>In characters. Every connection keeps its groups, and every forwarded request carries them.</summary>
    public const int TokenLengthMax = 64 * 1024;

    private const int GroupsMax = 1_000;
    private const int NameLengthMax = 1_000;

    /// <summary>Null if the listener's tokens have no groups. Dynamic values, which Apache Kafka may store, do not count.</summary>
    /// <exception cref="BrokerConfigException">There is only a prefix.</exception>
    internal static GroupsClaim? From(ListenerProperties properties)
    {
        string Read(string name) => properties.OfFile.Text(name, SaslMechanisms.OAuth)?.Trim() ?? "";
        GroupsClaim claim = new(Read(AclGroupProperties.Claim), Read(AclGroupProperties.ClaimPrefix));
        return claim.Path != "" ? claim : claim.Prefix == "" ? null : throw new BrokerConfigException(
            $"Listener {properties.Listener} has {AclGroupProperties.ClaimPrefix}, which needs {AclGroupProperties.Claim}.");
    }

    /// <summary>Why a token with these groups is refused, to follow "the token"; null if it is not.</summary>
    internal static string? FindExcess(string[] groups) => groups.Length > GroupsMax
        ? $"has {groups.Length} groups, and at most {GroupsMax} are allowed: let the issuer send only those that this cluster uses"
        : groups.Any(static name => name.Length > NameLengthMax) ? $"has a group of more than {NameLengthMax} characters" : null;

    /// <summary>The groups, and why some or all are missing, to follow "the token".</summary>
    internal (string[] Groups, string? Problem) Read(JwtToken token)
    {
        if (Find(token.Claims, Path) is not { ValueKind: not JsonValueKind.Null } claim)
        {
            bool isElsewhere = Find(token.Claims, $"_claim_names.{Path}") is not null || token.KindOf("hasgroups") == JsonValueKind.True;
            return ([], $"has no claim {Path}" + (!isElsewhere ? ""
                : ", because the user is in too many groups (over 200 at Entra ID): use roles, or only the application's groups"));
        }

        JsonElement[] items = claim.ValueKind == JsonValueKind.Array ? [.. claim.EnumerateArray()] : [claim];
        string[] names = [.. from item in items where item.ValueKind == JsonValueKind.String select item.GetString()];
        return ([.. from name in names where name != "" select Prefix + name],
            names.Length < items.Length ? $"has values in its claim {Path} that are not texts, and these are ignored" : null);
    }

    // The longest name wins, because the claims of Auth0 and Kubernetes have dots in their names.
    private static JsonElement? Find(JsonElement claims, string path)
    {
        for (int end = path.Length; end > 0 && claims.ValueKind == JsonValueKind.Object; end = path.LastIndexOf('.', end - 1))
        {
            if (!claims.TryGetProperty(path.AsSpan(0, end), out JsonElement value)) continue;
            return end == path.Length ? value : Find(value, path[(end + 1)..]);
        }

        return null;
    }
}
