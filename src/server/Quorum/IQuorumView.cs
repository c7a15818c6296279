using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Quorum;

/// <summary>This node's view of the controller quorum. Thread-safe.</summary>
public interface IQuorumView
{
    /// <summary>0 with static voters, 1 with voters that can be changed (KIP-853).</summary>
    short KRaftVersion { get; }

    /// <summary>The leader and its epoch, as far as this node knows.</summary>
    Leadership Leadership { get; }

    /// <summary>Raises kraft.version as the leader; completes when that is appended.</summary>
    /// <param name="kraftVersion">The level to upgrade to.</param>
    /// <param name="onlyCheck">Whether to only validate the upgrade.</param>
    Task<KRaftVersionOutcome> UpgradeAsync(short kraftVersion, bool onlyCheck);

    /// <summary>The quorum as its leader sees it; null when this node does not lead.</summary>
    QuorumDescription? Describe();
}
