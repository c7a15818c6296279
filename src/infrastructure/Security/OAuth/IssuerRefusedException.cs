namespace KafkaCompatBroker.Security.OAuth;

/// <summary>The issuer itself has refused a request, with an error code of RFC 6749 or RFC 8628.</summary>
public sealed class IssuerRefusedException(string error, string message) : IOException(message)
{
    public string Error => error;

    /// <summary>Whether the same request will not succeed later.</summary>
    public bool IsFinal => error is not ("temporarily_unavailable" or "server_error" or "authorization_pending" or "slow_down");
}
