using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Faults;
using KafkaCompatBroker.Network.Transports;

namespace KafkaCompatBroker;

/// <summary>The network, disk and request faults that a test has injected into one node.</summary>
internal sealed class NodeFaults
{
    private volatile bool _isDiskFull;

    public NetworkLink Link { get; } = new();

    public RequestFaults Requests { get; } = new();

    public bool IsDiskFull
    {
        get => _isDiskFull;
        set => _isDiskFull = value;
    }

    public bool Any => IsDiskFull || Link.IsPaused || Link.IsCut;

    public BrokerConfig AddTo(BrokerConfig config) => config with { Link = Link, IsDiskFull = () => IsDiskFull };

    public void End()
    {
        IsDiskFull = false;
        Requests.Clear();
        Link.Mend();
        Link.Resume();
    }
}
