using KafkaCompatBroker.Broker.Quorum;
using KafkaCompatBroker.Network;

namespace KafkaCompatBroker.Metrics;

/// <summary>Whether the node lives and whether it serves, for those who restart it or send it clients. Any thread.</summary>
internal sealed class NodeHealth
{
    private const int HungSeconds = 30;

    private volatile NodeState _state = NodeState.Starting;

    public NodeState State
    {
        get => _state;
        set => _state = value;
    }

    /// <summary>Asks the network; set before anybody can ask the node.</summary>
    public Func<ThreadLoad[]> Threads { get; set; } = static () => [];

    /// <summary>Asks a broker's logs how many of them are open; set as early.</summary>
    public Func<(int Done, int All)>? LoadProgress { get; set; }

    /// <summary>How far the logs are; null before and after they are opened.</summary>
    public (int Done, int All)? Recovery => LoadProgress?.Invoke() is var (done, all) && done < all ? (done, all) : null;

    public int HungThreads => Threads().Count(static thread => thread.Working.TotalSeconds >= HungSeconds);

    /// <summary>Why only a restart helps; null while the node lives.</summary>
    public string? WhyNotLive() => HungThreads > 0 ? $"a network thread has hung for {HungSeconds} seconds" : null;

    /// <summary>Why the node cannot take clients now; null when it can.</summary>
    /// <param name="quorum">What the node knows of the controllers.</param>
    public string? WhyNotReady(IQuorumView quorum) => State switch
    {
        NodeState.Running when quorum.Leadership.LeaderId < 0 => "no active controller is known",
        NodeState.Running => null,
        NodeState.Recovery when Recovery is var (done, all) => $"recovering: {done} of {all} logs are open",
        NodeState.Recovery => "the logs are being opened, or the cluster has not let the broker in yet",
        NodeState.Starting => "starting: the quorum of controllers has not answered yet",
        _ => "shutting down",
    };
}
