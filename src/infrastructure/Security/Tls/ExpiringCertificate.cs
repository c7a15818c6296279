namespace KafkaCompatBroker.Security.Tls;

/// <param name="Text">A sentence that names the store, the subject and the end.</param>
/// <param name="HasExpired">False if the end is near.</param>
public sealed record ExpiringCertificate(string Text, bool HasExpired)
{
    public string Warning => $"{Text} Peers refuse an expired certificate; replace it.";
}
