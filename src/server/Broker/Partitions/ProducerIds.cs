using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>
/// Hands out unique producer ids from blocks that the controller allocates (KIP-730). The unused part of a block is lost at a restart.
/// </summary>
/// <param name="allocate">Requests a block from the controller.</param>
/// <param name="image">The latest metadata.</param>
public sealed class ProducerIds(Func<Task<AllocateProducerIdsResponse>> allocate, Func<MetadataImage> image)
{
    private readonly Lock _lock = new();
    private long _next;
    private long _end;
    private Task? _allocation;
    private ErrorCode _allocationError;

    /// <summary>The next id, or the controller's error.</summary>
    public async ValueTask<(ErrorCode Error, long ProducerId)> NextAsync(CancellationToken token)
    {
        while (true)
        {
            Task allocation;
            lock (_lock)
            {
                // The rest of a block from before the cluster's first copy may have the ids of the source's producers.
                bool isStale = OwnProducerIds.Includes(image().NextProducerId) && !OwnProducerIds.Includes(_next);
                if (_next < _end && !isStale) return (ErrorCode.None, _next++);
                allocation = _allocation ??= Workers.Run(AllocateAsync, CancellationToken.None);
            }

            await allocation.WaitAsync(token).WithoutHostPool();
            lock (_lock)
            {
                if (_allocationError != ErrorCode.None) return (_allocationError, -1);
            }
        }
    }

    private async Task AllocateAsync()
    {
        AllocateProducerIdsResponse block = new() { ErrorCode = ErrorCode.CoordinatorLoadInProgress };
        try
        {
            block = await allocate().WithoutHostPool();
        }
        finally
        {
            lock (_lock)
            {
                _allocation = null;
                _allocationError = block.ErrorCode;
                if (block.ErrorCode == ErrorCode.None)
                {
                    _next = block.ProducerIdStart;
                    _end = block.ProducerIdStart + block.ProducerIdLen;
                }
            }
        }
    }
}
