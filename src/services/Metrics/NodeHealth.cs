using KafkaCompatBroker.Network.Sockets;
using KafkaCompatBroker.Quorum;

namespace KafkaCompatBroker.Metrics;

/// <summary>Whether the node is live and ready, for orchestrators and load balancers. Thread-safe.</summary>
/// <param name="state">Where the node is in its life cycle.</param>
/// <param name="threads">The load of the network threads.</param>
/// <param name="loadProgress">How many of the node's logs are loaded.</param>
internal sealed class NodeHealth(Func<NodeState> state, Func<ThreadLoad[]> threads, Func<(int Done, int All)> loadProgress)
{
    // A failed liveness check gets the node restarted, so a thread that is only slow must not reach this.
    private const int HungSeconds = 30;

    public NodeState State => state();

    /// <summary>The progress of log recovery; null before and after it.</summary>
    public (int Done, int All)? Recovery => loadProgress() is var (done, all) && done < all ? (done, all) : null;

    public int HungThreads => threads().Count(static thread => thread.Working.TotalSeconds >= HungSeconds);

    /// <summary>Why the node needs a restart; null while it is live.</summary>
    public string? WhyNotLive() => HungThreads > 0 ? $"a network thread has hung for {HungSeconds} seconds" : null;

    /// <summary>Why the node cannot take clients now; null when it can.</summary>
    /// <param name="quorum">What the node knows of the controllers.</param>
    public string? WhyNotReady(IQuorumView quorum) => State switch
    {
        NodeState.Running when quorum.Leadership.LeaderId < 0 => "no active controller is known",
        NodeState.Running => null,
        NodeState.Recovery when Recovery is var (done, all) => $"recovering: {done} of {all} logs are open",
        NodeState.Recovery => "the logs are being opened, or the cluster has not unfenced the broker yet",
        NodeState.Starting => "starting: the quorum of controllers has not responded yet",
        _ => "shutting down",
    };
}
