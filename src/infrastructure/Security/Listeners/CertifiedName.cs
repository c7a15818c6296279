using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.Tls;

namespace KafkaCompatBroker.Security.Listeners;

/// <summary>Keeps a TLS listener without a host from being advertised under a name that its certificate lacks.</summary>
public static class CertifiedName
{
    /// <summary>The listener, advertised under the first of the machine's names that its certificate has, if there is one.</summary>
    /// <param name="names">Null for <see cref="MachineNames.OfProcess"/>.</param>
    public static ListenerConfig Apply(ListenerConfig listener, ListenerProperties properties, IReadOnlyList<string>? names = null)
    {
        if (listener.NamesHost || !listener.HasTls) return listener;
        try
        {
            OwnCertificate? own = new TlsStores(properties, static _ => { }, isServer: true).Now().Own;
            names ??= MachineNames.OfProcess;
            return listener with { AdvertisedHost = names.FirstOrDefault(name => own?.Certificate.MatchesHostname(name) == true) };
        }
        catch (Exception cause) when (cause is BrokerConfigException or ArgumentException)
        {
            // Whoever uses the store reports that it cannot be read. No certificate has a name that is malformed.
            return listener;
        }
    }
}
