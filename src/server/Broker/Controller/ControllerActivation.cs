using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>Follows the leadership of the quorum: this node's controller, if it has one, is active while the node leads.</summary>
internal sealed class ControllerActivation(
    ControllerShell? controller, QuorumEndpoints endpoints, MetadataLog log, int nodeId, ILogger logger)
{
    public static RollbackEvidence EvidenceOf(MetadataLog log, int epoch) => log.Restored.IsSet ? RollbackEvidence.Declared
        : log.EpochAfterOlderCopy == epoch ? RollbackEvidence.MissingRecords : RollbackEvidence.None;

    public void LeadershipChanged(Leadership leadership)
    {
        controller?.Deactivate();
        if (controller is not null && leadership.LeaderId == nodeId) ActivateAsync(controller, leadership.Epoch).StopNodeOnFailure();

        // This comes last, so that the calls it wakes queue behind the activation and are not rejected.
        endpoints.LeaderIs(leadership.LeaderId);
    }

    private async Task ActivateAsync(ControllerShell leading, int epoch)
    {
        try
        {
            int undoneCount = log.Undone.Count;
            await leading.ActivateAsync(epoch, log.BootstrapRecords, undoneCount, EvidenceOf(log, epoch)).WithoutHostPool();
            log.Restored.Clear();
            if (undoneCount > 0) log.Undone.Clear();
            BrokerLog.ControllerActive(logger, nodeId, epoch);
        }
        catch (NotLeaderException cause)
        {
            // The next leader, which may be this node again, activates itself.
            BrokerLog.ActivationFailed(logger, nodeId, epoch, cause.Message);
        }
    }
}
