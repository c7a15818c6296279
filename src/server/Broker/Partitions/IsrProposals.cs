using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>
/// Sends the ISR changes that this broker's leaders propose to the active controller with AlterPartition (KIP-497). One request is in
/// flight at a time and carries the proposals made since the last. A proposal is retried until the controller has decided or the
/// partition's assignment has changed. Thread-safe.
/// </summary>
public sealed class IsrProposals(IActiveController controller, int brokerId, Func<long> brokerEpoch, TimeProvider time, ILogger logger)
    : IDisposable
{
    // Leaves the controller time for heartbeats and other commands while a broker with very many replicas rejoins.
    private const int ProposalsMax = 5_000;

    private const string Work = "change of in-sync replicas";

    private readonly FailingWork _failing = FailingWork.OfNode;
    private readonly Lock _lock = new();
    private readonly Dictionary<TopicIdPartition, (Partition Partition, IsrProposal Proposal)> _unsent = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly RetryPause _pause = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(1));
    private Task _sending = Task.CompletedTask;
    private bool _isSending;

    /// <summary>Queues a proposal, which replaces an older one of the same partition.</summary>
    public void Submit(Partition partition, IsrProposal proposal)
    {
        lock (_lock)
        {
            _unsent[new(partition.TopicId, partition.Name.Partition)] = (partition, proposal);
            if (_isSending || _stopping.IsCancellationRequested) return;
            _isSending = true;
            _sending = Workers.Run(SendAsync, CancellationToken.None);
            _sending.StopNodeOnFailure();
        }
    }

    public async Task StopAsync()
    {
        await _stopping.CancelOnWorkerAsync().WithoutHostPool();
        Task sending;
        lock (_lock) sending = _sending;
        await sending.WithoutHostPool();
    }

    public void Dispose() => _stopping.Dispose();

    private async Task SendAsync()
    {
        while (TakeUnsent() is { } batch)
        {
            ErrorCode error = ErrorCode.UnknownServerError;
            try
            {
                AlterPartitionResponse response = await controller.AlterPartitionAsync(Request(batch), _stopping.Token).WithoutHostPool();
                error = response.ErrorCode;
                if (error == ErrorCode.None) error = Deliver(batch, response);
            }
            catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
            {
                return;
            }
            catch (Exception cause)
            {
                // Whatever the failure, the proposals stay pending until the controller has decided.
                if (_failing.ShouldLog(Work, cause.GetType().Name)) BrokerLog.ProposalsFailed(logger, cause, batch.Count);
            }

            if (error == ErrorCode.None)
            {
                _pause.Reset();
                _failing.Forget(Work);
                continue;
            }

            if (_failing.Note(Work, "", $"{error}", FailureTraits.Lapsing)) BrokerLog.ProposalsDelayed(logger, batch.Count, error);
            Requeue(batch);
            await Task.Delay(_pause.Next(), time, _stopping.Token).OnWorker().SuppressThrowing();
        }
    }

    private Dictionary<TopicIdPartition, (Partition Partition, IsrProposal Proposal)>? TakeUnsent()
    {
        lock (_lock)
        {
            foreach ((TopicIdPartition id, (Partition partition, IsrProposal proposal)) in _unsent.ToArray())
            {
                if (!partition.IsProposed(proposal)) _unsent.Remove(id);
            }

            if (_unsent.Count == 0 || _stopping.IsCancellationRequested)
            {
                _isSending = false;
                return null;
            }

            Dictionary<TopicIdPartition, (Partition Partition, IsrProposal Proposal)> batch = new(_unsent.Take(ProposalsMax));
            foreach (TopicIdPartition id in batch.Keys) _unsent.Remove(id);
            return batch;
        }
    }

    private void Requeue(Dictionary<TopicIdPartition, (Partition Partition, IsrProposal Proposal)> batch)
    {
        lock (_lock)
        {
            foreach ((TopicIdPartition id, (Partition Partition, IsrProposal Proposal) proposed) in batch)
            {
                _unsent.TryAdd(id, proposed);
            }
        }
    }

    private AlterPartitionRequest Request(Dictionary<TopicIdPartition, (Partition Partition, IsrProposal Proposal)> batch)
    {
        long epoch = brokerEpoch();
        return new AlterPartitionRequest
        {
            BrokerId = brokerId,
            BrokerEpoch = epoch,
            Topics = batch.GroupBy(static entry => entry.Key.TopicId).ToArray(topic => new AlterPartitionRequest.TopicData
            {
                TopicId = topic.Key,
                Partitions = topic.ToArray(entry => ToPartitionData(entry.Key.Partition, entry.Value.Proposal, brokerId, epoch)),
            }),
        };
    }

    internal static AlterPartitionRequest.PartitionData ToPartitionData(int index, IsrProposal proposal, int brokerId, long epoch) => new()
    {
        PartitionIndex = index,
        LeaderEpoch = proposal.LeaderEpoch,
        PartitionEpoch = proposal.PartitionEpoch,
        NewIsrWithEpochs = proposal.Members.ToArray(member => new AlterPartitionRequest.BrokerState
        {
            BrokerId = member.BrokerId,
            BrokerEpoch = member.BrokerId == brokerId ? epoch : member.BrokerEpoch,
        }),
    };

    private void RecordIsrChange(Partition partition, IReadOnlyList<int> before, AlterPartitionResponse.PartitionData now)
    {
        bool areFewer = now.Isr.Length < before.Count;
        partition.Counts.InSyncChanged(areFewer);
        BrokerLog.InSyncReplicasChanged(
            logger, partition.Name, brokerId, areFewer ? "Shrinking" : "Expanding", string.Join(',', before), string.Join(',', now.Isr),
            now.PartitionEpoch, partition.Report().IsUnderInSyncMin ? " (under-min-isr)" : "");
    }

    /// <summary>Passes the results to the partitions; returns an error if some proposals must be retried.</summary>
    private ErrorCode Deliver(
        Dictionary<TopicIdPartition, (Partition Partition, IsrProposal Proposal)> batch, AlterPartitionResponse response)
    {
        ErrorCode again = ErrorCode.None;
        foreach (AlterPartitionResponse.TopicData topic in response.Topics)
        {
            foreach (AlterPartitionResponse.PartitionData result in topic.Partitions)
            {
                TopicIdPartition id = new(topic.TopicId, result.PartitionIndex);
                if (!batch.TryGetValue(id, out (Partition Partition, IsrProposal Proposal) proposed)) continue;
                if (proposed.Partition.HandleProposalResponse(proposed.Proposal, result, time.MonotonicMs()))
                {
                    again = result.ErrorCode;
                    continue;
                }

                if (result.ErrorCode == ErrorCode.None)
                {
                    RecordIsrChange(proposed.Partition, proposed.Proposal.Before, result);
                }
                else
                {
                    BrokerLog.ProposalRefused(logger, proposed.Partition.Name, result.ErrorCode);
                }

                batch.Remove(id);
            }
        }

        return batch.Count > 0 && again == ErrorCode.None ? ErrorCode.UnknownServerError : again;
    }
}
