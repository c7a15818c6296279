using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Formatting;

/// <summary>What the format command writes for a node.</summary>
/// <param name="Node">The node and its directories.</param>
/// <param name="Features">The levels that the cluster begins with.</param>
/// <param name="Voters">The initial voters; null when the quorum is static or the voters are not known here.</param>
/// <param name="Records">The records that the log begins with.</param>
internal sealed record FormatPlan(
    string ClusterId, NodeSettings Node, InitialFeatures Features, VoterSet? Voters, IReadOnlyList<IMessage> Records);
