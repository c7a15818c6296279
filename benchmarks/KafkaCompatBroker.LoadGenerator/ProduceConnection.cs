using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>Sends one prebuilt batch again and again to one partition; an idempotent producer numbers each.</summary>
internal sealed class ProduceConnection(WireClient client, LoadOptions options, int index) : LoadConnection(client, options.Depth)
{
    private const short InitVersion = 3;
    private const int BatchCrcAt = 17;
    private const int BatchCrcFromAt = 21;
    private const int BatchSequenceAt = 53;

    private readonly ProduceFrames _frames = new(options);
    private readonly InitProducerIdResponse? _producer = options.IsIdempotent
        ? client.Call(
            new InitProducerIdRequest { ProducerId = -1, ProducerEpoch = -1 }, InitVersion)
        : null;

    private int _batchAt;
    private int _sequence;

    protected override bool SendsOneByOne => options.IsIdempotent;

    protected override byte[] FirstFrame()
    {
        byte[] batch = _frames.Batch(Header(), seed: index);
        byte[] frame = _frames.Request(index % options.Partitions, batch);
        _batchAt = frame.Length - batch.Length;
        return frame;
    }

    protected override void BeforeSend(Span<byte> frame)
    {
        if (_producer is null) return;
        Span<byte> batch = frame[_batchAt..];
        BinaryPrimitives.WriteInt32BigEndian(batch[BatchSequenceAt..], _sequence);
        BinaryPrimitives.WriteUInt32BigEndian(batch[BatchCrcAt..], Crc32C.Compute(batch[BatchCrcFromAt..]));
        _sequence = unchecked(_sequence + options.BatchRecords) & int.MaxValue;
    }

    protected override (int Records, int Bytes) OnResponse(ReadOnlySpan<byte> response)
    {
        _frames.Check(response);
        return (options.BatchRecords, options.BatchRecords * options.RecordBytes);
    }

    private RecordBatchOptions Header() => _producer is null
        ? new RecordBatchOptions { Codec = options.Codec }
        : new RecordBatchOptions
        {
            Codec = options.Codec,
            ProducerId = _producer.ProducerId,
            ProducerEpoch = _producer.ProducerEpoch,
            BaseSequence = 0,
        };
}
