using KafkaCompatBroker.Network;
using KafkaCompatBroker.Quorum;

namespace KafkaCompatBroker.Metrics;

/// <summary>Whether the node is live and ready, for orchestrators and load balancers. Thread-safe.</summary>
internal sealed class NodeHealth
{
    private const int HungSeconds = 30;

    private volatile NodeState _state = NodeState.Starting;

    public NodeState State
    {
        get => _state;
        set => _state = value;
    }

    /// <summary>The load of the network threads; set before the HTTP listener opens.</summary>
    public Func<ThreadLoad[]> Threads { get; set; } = static () => [];

    /// <summary>How many of a broker's logs are loaded; set before the HTTP listener opens.</summary>
    public Func<(int Done, int All)>? LoadProgress { get; set; }

    /// <summary>The progress of log recovery; null before and after it.</summary>
    public (int Done, int All)? Recovery => LoadProgress?.Invoke() is var (done, all) && done < all ? (done, all) : null;

    public int HungThreads => Threads().Count(static thread => thread.Working.TotalSeconds >= HungSeconds);

    /// <summary>Why the node needs a restart; null while it is live.</summary>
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
