using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>A share group member on partition 0. Each fetch accepts the records of the previous one, as Kafka's clients do.</summary>
internal sealed class ShareMember(WireClient client, string group, Uuid topic, LoadOptions options)
{
    private const short FetchVersion = 2;
    private const sbyte Accept = 1;

    private readonly string _id = Guid.NewGuid().ToString();
    private readonly (int Records, int Bytes) _most = (options.MaxRecords, options.MaxBytes);
    private ShareFetchResponse.AcquiredRecordsData[] _held = [];
    private int _epoch;

    /// <summary>How many records the last fetch gave.</summary>
    public long HeldCount => _held.Sum(static range => range.LastOffset - range.FirstOffset + 1);

    /// <summary>Makes a group that begins at an offset of the topic.</summary>
    public static (string Group, Uuid Topic) NewGroup(WireClient client, LoadOptions options, long offset)
    {
        string group = $"{options.GroupName}-{Guid.NewGuid()}";
        Coordinators.Find(client, group, Coordinators.Group);
        AlterShareGroupOffsetsResponse response = client.Call(new AlterShareGroupOffsetsRequest
        {
            GroupId = group,
            Topics = [new() { TopicName = options.Topic, Partitions = [new() { StartOffset = offset }] }],
        }, 0);
        return response.Responses is [{ Partitions: [{ ErrorCode: ErrorCode.None }] } made]
            ? (group, made.TopicId) : throw new IOException($"the share group was not made: {response.ErrorCode}");
    }

    /// <summary>The batches with its next records, in a buffer; empty when none came for a while.</summary>
    /// <param name="buffer">Large enough for the response.</param>
    /// <param name="accepts">False keeps the records of the last fetch.</param>
    public ReadOnlyMemory<byte> Fetch(byte[] buffer, bool accepts = true)
    {
        ShareFetchRequest.AcknowledgementBatch[] accepted = !accepts ? [] : Array.ConvertAll(_held, static range =>
            new ShareFetchRequest.AcknowledgementBatch
            {
                FirstOffset = range.FirstOffset,
                LastOffset = range.LastOffset,
                AcknowledgeTypes = [Accept],
            });
        ShareFetchResponse response = client.Call(new ShareFetchRequest
        {
            GroupId = group,
            MemberId = _id,
            ShareSessionEpoch = _epoch++,
            MaxWaitMs = 20,
            MinBytes = 1,
            MaxBytes = _most.Bytes,
            MaxRecords = _most.Records,
            BatchSize = _most.Records,
            Topics = [new() { TopicId = topic, Partitions = [new() { AcknowledgementBatches = accepted }] }],
        }, FetchVersion, buffer);
        ShareFetchResponse.PartitionData got = response.Responses is [{ Partitions: [var one] }] ? one : new();
        if ((response.ErrorCode, got.ErrorCode, got.AcknowledgeErrorCode) is var errors && errors != default)
        {
            throw new IOException($"a share fetch failed: {errors}");
        }

        _held = got.AcquiredRecords;
        return got.Records;
    }
}
