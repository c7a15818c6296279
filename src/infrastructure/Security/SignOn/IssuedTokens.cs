using KafkaCompatBroker.Security.OAuth;

namespace KafkaCompatBroker.Security.SignOn;

/// <summary>What an issuer gives for a person's log-in. It is no record, because a record's text would show the tokens.</summary>
public sealed class IssuedTokens(string access, string? refresh)
{
    public string Access => access;

    /// <summary>Null if the issuer has given none.</summary>
    public string? Refresh => refresh;

    /// <summary>When the access token expires; 0 if it is no JWT, or does not say.</summary>
    public long EndsAtMs { get; } = JwtToken.Parse(access)?.EndsAtMs ?? 0;
}
