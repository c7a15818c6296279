using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security.Kerberos;

/// <summary>GSSAPI as a client (RFC 4752), with the tickets of kinit (useTicketCache) or of a keytab (useKeyTab).</summary>
internal sealed class KerberosUser
{
    private const string ServiceProperty = "sasl.kerberos.service.name";

    private readonly JaasModule _module;
    private readonly string _service;
    private readonly string _ownCache = $"MEMORY:{Guid.NewGuid():N}";
    private readonly Lock _gate = new();
    private readonly TicketRenewal? _renewal;
    private Task _last = Task.CompletedTask;

    /// <exception cref="BrokerConfigException">
    /// The service name is missing, or neither a keytab nor a ticket cache is configured.
    /// </exception>
    public KerberosUser(ListenerProperties properties, JaasModule module, TimeProvider time, Action<string> failed)
    {
        KerberosLibrary.Require();
        _module = module;
        _service = module.Option("serviceName") ?? properties.Text(ServiceProperty, SaslMechanisms.Kerberos)
            ?? throw new BrokerConfigException($"GSSAPI needs {ServiceProperty}: the first part of the brokers' principals.");
        if (!module.IsOn("useTicketCache") && !module.IsOn("useKeyTab"))
        {
            throw new BrokerConfigException("The login module of GSSAPI needs useKeyTab=true or useTicketCache=true.");
        }

        if (!module.IsOn("useKeyTab")) _renewal = new TicketRenewal(properties, module, time, failed);
    }

    /// <summary>
    /// Gets a ticket for a host. The library blocks, so calls are serialized: an unresponsive KDC then holds only one thread.
    /// </summary>
    public Task<ISaslClient> BeginAsync(string host, CancellationToken token)
    {
        lock (_gate)
        {
            Task<ISaslClient> next = _last.ContinueWith<ISaslClient>(
                _ => Begin(host), token, TaskContinuationOptions.LazyCancellation | TaskContinuationOptions.HideScheduler,
                Workers.Scheduler);
            _last = next;
            return next.WaitAsync(token);
        }
    }

    private Client Begin(string host)
    {
        GssCredential tickets = OpenTickets();
        try
        {
            // Java uses the host name as given, whereas the library would first do a reverse DNS lookup.
            return new Client(tickets, GssName.OfPrincipal($"{_service}/{host.ToLowerInvariant()}@"), new GssContext());
        }
        catch (IOException)
        {
            return new Client(tickets, GssName.OfService(_service, host), new GssContext());
        }
    }

    private GssCredential OpenTickets() => _renewal is null
        ? GssCredential.OfClient(_module.Option("principal"), _ownCache, _module.Option("keyTab"))
        : _renewal.OpenTickets();

    // After a failed authentication, finalizers release the handles.
    private sealed class Client(GssCredential tickets, GssName server, GssContext context) : ISaslClient
    {
        private readonly byte[] _ticket = context.Initiate(tickets, server, []);

        public string Mechanism => SaslMechanisms.Kerberos;

        public byte[] First() => _ticket;

        public byte[]? Next(ReadOnlySpan<byte> response)
        {
            if (context.IsClosed) return null;
            if (!context.IsEstablished) return context.Initiate(tickets, server, response);
            using (tickets)
            using (server)
            using (context)
            {
                context.VerifyNoSecurityLayer(response);
                return context.WrapNoSecurityLayer();
            }
        }
    }
}
