using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>Sends the ISR changes that a broker's leaders propose to the controller, and retries until it has decided.</summary>
internal sealed class IsrProposer(BrokerProcess broker)
{
    private readonly Dictionary<Partition, IsrProposal> _latest = [];

    /// <summary>Whether a leader waits for a replica because it has proposed it.</summary>
    public bool IsProposed(Partition partition, int replica) =>
        _latest.TryGetValue(partition, out IsrProposal? proposal)
        && partition.IsProposed(proposal)
        && proposal.Members.Any(member => member.BrokerId == replica);

    public void Submit(Partition partition, IsrProposal proposal)
    {
        _latest[partition] = proposal;
        broker.Spawn(() => SendAsync(partition, proposal));
    }

    private async Task SendAsync(Partition partition, IsrProposal proposal)
    {
        AlterPartitionRequest.PartitionData wish = IsrProposals.ToPartitionData(
            partition.Name.Partition, proposal, broker.Id, broker.Epoch);
        AlterPartitionRequest request = new()
        {
            BrokerId = broker.Id,
            BrokerEpoch = broker.Epoch,
            Topics = [new() { TopicId = partition.TopicId, Partitions = [wish] }],
        };
        for (; partition.IsProposed(proposal); await broker.SleepAsync(50))
        {
            broker.Tell($"proposes {string.Join(',', proposal.Members.Select(member => member.BrokerId))} for {partition.Name}");
            AlterPartitionResponse? response = await broker.History.Quorum.CallAsync(broker, (active, _) => active.AlterPartition(request));
            if (response is not { Topics: [{ Partitions: [var answer] }] }) continue;
            broker.Tell($"hears {answer.ErrorCode} for {partition.Name}");
            broker.History.Note(Situation.ProposalOfOldPartitionEpoch, answer.ErrorCode == ErrorCode.InvalidUpdateVersion);
            broker.History.Note(Situation.ProposalOfIneligibleReplica, answer.ErrorCode == ErrorCode.IneligibleReplica);
            if (!partition.HandleProposalResponse(proposal, answer, broker.Timers.NowMs)) return;
        }
    }
}
