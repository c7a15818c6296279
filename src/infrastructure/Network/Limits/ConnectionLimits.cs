using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Network.Limits;

/// <summary>Whether an accepted socket may become a connection now.</summary>
internal enum AdmissionStatus
{
    Admitted,
    AddressLimit,
    AddressRate,
    ListenerLimit,
    BrokerLimit,
    CreationRate,
    UnauthenticatedLimit,
}

/// <summary>
/// Counts connections by broker, listener and address, and limits their creation rate. As in Kafka, the per-address limit closes the new
/// connection; the other limits make the listener hold it and wait. Controller connections are counted separately, so that clients cannot
/// use up their quota. The limits may change while connections are open. Thread-safe.
/// </summary>
internal sealed class ConnectionLimits(NetworkOptions initial)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, int> _byListener = [];
    private readonly Dictionary<string, RateWindow> _rateByListener = [];
    private readonly Dictionary<string, (Tally Tally, UnauthenticatedConnections Connections)> _unauthenticated = [];
    private readonly Tally _brokers = new();
    private readonly Tally _controllers = new();
    private readonly Tally _auxiliary = new();
    private NetworkOptions _options = initial;
    private Dictionary<IPAddress, int> _overrides = ByAddress(initial.ConnectionsPerAddressOverrides, []);
    private Dictionary<IPAddress, int> _ratesOfAddresses = ByAddress(initial.ConnectionsPerSecondByAddress, []);

    /// <summary>A connection ended or limits changed: a waiting listener may try again.</summary>
    public event Action? Released;

    /// <summary>
    /// The number of connections above the broker-wide limit: their listener is protected, or the limit was higher when they opened.
    /// </summary>
    public int Excess => Math.Max(0, Volatile.Read(ref _brokers.Total) - _options.ConnectionsMax);

    public int AddressLimit(IPAddress address) => _overrides.GetValueOrDefault(Plain(address), _options.ConnectionsPerAddressMax);

    public int AddressRate(IPAddress address) =>
        _ratesOfAddresses.GetValueOrDefault(Plain(address), _options.ConnectionsPerSecondOfAddressMax);

    /// <summary>Applies the connection limits of new options.</summary>
    /// <returns>The host names that have no address, and so match no client.</returns>
    public IReadOnlyList<string> Change(NetworkOptions options)
    {
        List<string> unknown = [];
        Dictionary<IPAddress, int> overrides = ByAddress(options.ConnectionsPerAddressOverrides, unknown);
        Dictionary<IPAddress, int> rates = ByAddress(options.ConnectionsPerSecondByAddress, unknown);
        lock (_gate)
        {
            _options = options;
            _overrides = overrides;
            _ratesOfAddresses = rates;
        }

        Released?.Invoke();
        return unknown;
    }

    /// <summary>Creates a new listener's budget for unauthenticated connections; null on a listener without authentication.</summary>
    public UnauthenticatedConnections? AddListener(ListenerOptions listener)
    {
        if (listener.Unauthenticated is null) return null;
        var connections = new UnauthenticatedConnections(listener.Unauthenticated);
        lock (_gate) _unauthenticated[listener.Name] = (TallyOf(listener), connections);
        return connections;
    }

    /// <summary>
    /// A connection that has not authenticated in time is evicted for the new one, whichever connection count is at its limit.
    /// </summary>
    public AdmissionStatus TryAdmit(ConnectionOrigin origin, long nowMs)
    {
        if (origin.Unauthenticated is { IsFull: true } full && !full.TryEvict(nowMs)) return AdmissionStatus.UnauthenticatedLimit;
        AdmissionStatus status = TryCount(origin, nowMs);
        bool hasEvicted = status switch
        {
            AdmissionStatus.ListenerLimit => origin.Unauthenticated?.TryEvict(nowMs) == true,
            AdmissionStatus.BrokerLimit => Array.Exists(CountedWith(origin.Listener), connections => connections.TryEvict(nowMs)),
            _ => false,
        };
        return hasEvicted ? TryCount(origin, nowMs) : status;
    }

    private UnauthenticatedConnections[] CountedWith(ListenerOptions listener)
    {
        Tally tally = TallyOf(listener);
        lock (_gate) return [.. _unauthenticated.Values.Where(entry => entry.Tally == tally).Select(static entry => entry.Connections)];
    }

    private AdmissionStatus TryCount(ConnectionOrigin origin, long nowMs)
    {
        IPAddress address = Plain(origin.Remote.Address);
        ListenerOptions listener = origin.Listener;
        lock (_gate)
        {
            Tally tally = TallyOf(listener);
            int ofAddress = tally.ByAddress.GetValueOrDefault(address);
            int ofListener = _byListener.GetValueOrDefault(listener.Name);
            ListenerLimits ofThisListener = _options.LimitsOfListeners.GetValueOrDefault(
                listener.Name, new ListenerLimits(listener.ConnectionsMax, listener.ConnectionsPerSecondMax));
            if (ofAddress >= AddressLimit(address)) return AdmissionStatus.AddressLimit;
            bool isExempt = listener.IsProtected || listener.IsAuxiliary;
            if (!isExempt && tally.Total >= _options.ConnectionsMax) return AdmissionStatus.BrokerLimit;
            if (ofListener >= ofThisListener.ConnectionsMax) return AdmissionStatus.ListenerLimit;
            if (!_rateByListener.TryGetValue(listener.Name, out RateWindow? listenerRate))
            {
                _rateByListener[listener.Name] = listenerRate = new RateWindow();
            }
            if (!tally.Rate.HasRoom(nowMs, isExempt ? int.MaxValue : _options.ConnectionsPerSecondMax)
                || !listenerRate.HasRoom(nowMs, ofThisListener.ConnectionsPerSecondMax))
            {
                return AdmissionStatus.CreationRate;
            }

            if (!tally.AddressRates.TryTake(address, nowMs, AddressRate(address))) return AdmissionStatus.AddressRate;
            tally.Rate.Take();
            listenerRate.Take();
            tally.Total++;
            tally.ByAddress[address] = ofAddress + 1;
            _byListener[listener.Name] = ofListener + 1;
            return AdmissionStatus.Admitted;
        }
    }

    public void Release(ConnectionOrigin origin)
    {
        IPAddress address = Plain(origin.Remote.Address);
        lock (_gate)
        {
            Tally tally = TallyOf(origin.Listener);
            tally.Total--;
            _byListener[origin.Listener.Name]--;
            if (--tally.ByAddress[address] == 0) tally.ByAddress.Remove(address);
        }
        Released?.Invoke();
    }

    private Tally TallyOf(ListenerOptions listener) =>
        listener.IsAuxiliary ? _auxiliary : listener.IsOfController ? _controllers : _brokers;

    /// <summary>A client must not get a second quota through the IPv4-mapped form of its address.</summary>
    private static IPAddress Plain(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    private static Dictionary<IPAddress, int> ByAddress(IReadOnlyDictionary<string, int> overrides, List<string> unknown)
    {
        var limits = new Dictionary<IPAddress, int>();
        foreach ((string host, int limit) in overrides)
        {
            IPAddress[] addresses = AddressesOf(host);
            if (addresses is []) unknown.Add(host);
            foreach (IPAddress address in addresses) limits[Plain(address)] = limit;
        }
        return limits;
    }

    private static IPAddress[] AddressesOf(string host)
    {
        if (IPAddress.TryParse(host, out IPAddress? literal)) return [literal];
        try
        {
            return Dns.GetHostAddresses(host);
        }
        catch (Exception cause) when (cause is SocketException or ArgumentException)
        {
            return [];
        }
    }

    private sealed class Tally
    {
        public int Total;

        public Dictionary<IPAddress, int> ByAddress { get; } = [];

        public RateWindow Rate { get; } = new();

        public AddressRates AddressRates { get; } = new();
    }

    /// <summary>
    /// Counts per address for the current second. They are cleared each second, so that many addresses leave no lasting cost.
    /// </summary>
    private sealed class AddressRates
    {
        private readonly Dictionary<IPAddress, int> _counts = [];
        private long _second = -1;

        public bool TryTake(IPAddress address, long nowMs, int perSecondMax)
        {
            if (perSecondMax == int.MaxValue) return true;
            if (nowMs / 1000 != _second)
            {
                _second = nowMs / 1000;
                _counts.Clear();
            }
            int count = _counts.GetValueOrDefault(address);
            if (count >= perSecondMax) return false;
            _counts[address] = count + 1;
            return true;
        }
    }

    /// <summary>A count per whole second, which is precise enough for a connection rate.</summary>
    private sealed class RateWindow
    {
        private long _second = -1;
        private int _count;

        public bool HasRoom(long nowMs, int perSecondMax)
        {
            if (nowMs / 1000 != _second)
            {
                _second = nowMs / 1000;
                _count = 0;
            }

            return _count < perSecondMax;
        }

        public void Take() => _count++;
    }
}
