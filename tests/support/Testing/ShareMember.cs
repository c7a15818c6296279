using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Testing;

/// <summary>A member of the share group "g" with a session for partition 0 of some topics. It acknowledges in the first.</summary>
public sealed class ShareMember(TestClient client, string memberId, params Uuid[] topics) : IDisposable
{
    private int _epoch;

    /// <summary>Returns the acquired records as FIRST-LASTxDELIVERIES.</summary>
    public async Task<string> FetchAsync(int recordsMax = 500, int waitMs = 20_000)
    {
        ShareFetchResponse response = await client.CallAsync(new ShareFetchRequest
        {
            GroupId = "g",
            MemberId = memberId,
            ShareSessionEpoch = _epoch++,
            MaxWaitMs = waitMs,
            MaxRecords = recordsMax,
            BatchSize = recordsMax,
            Topics = [.. topics.Select(static topic => new ShareFetchRequest.FetchTopic { TopicId = topic, Partitions = [new()] })],
        }, 2);
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        return string.Join(' ', response.Responses.SelectMany(static topicResponse => topicResponse.Partitions)
            .SelectMany(static partition => partition.AcquiredRecords)
            .Select(static range => $"{range.FirstOffset}-{range.LastOffset}x{range.DeliveryCount}"));
    }

    public async Task<ErrorCode> AcknowledgeAsync(params (long First, long Last, AcknowledgeType Type)[] ranges)
    {
        ShareAcknowledgeRequest.AcknowledgementBatch[] batches = [.. ranges.Select(static range =>
            new ShareAcknowledgeRequest.AcknowledgementBatch
            {
                FirstOffset = range.First, LastOffset = range.Last, AcknowledgeTypes = [(sbyte)range.Type],
            })];
        ShareAcknowledgeResponse response = await client.CallAsync(new ShareAcknowledgeRequest
        {
            GroupId = "g",
            MemberId = memberId,
            ShareSessionEpoch = _epoch++,
            Topics = [new() { TopicId = topics[0], Partitions = [new() { AcknowledgementBatches = batches }] }],
        }, 2);
        return response.Responses is [{ Partitions: [var partition] }] ? partition.ErrorCode : response.ErrorCode;
    }

    public void Dispose() => client.Dispose();
}
