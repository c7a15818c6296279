using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Tools.Logs;

/// <summary>The contents of control records as text.</summary>
internal static class ControlText
{
    private static readonly JsonWriterOptions Form = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Of(RecordView record)
    {
        ControlRecordType type = ControlRecords.ReadType(record);
        if (type is ControlRecordType.Abort or ControlRecordType.Commit)
        {
            return $" endTxnMarker: {type.ToString().ToUpperInvariant()} coordinatorEpoch: {ControlRecords.ReadCoordinatorEpoch(record)}";
        }

        byte[] value = record.Value.ToArray();
        WireReader reader = new(value);
        short version = Math.Min(new WireReader(value).ReadInt16(), LeaderChangeMessage.HighestVersion);
        return type switch
        {
            ControlRecordType.LeaderChange => " LeaderChange: " + Json(LeaderChangeMessage.Read(ref reader, version), version),
            ControlRecordType.SnapshotHeader => " SnapshotHeader " + Json(SnapshotHeaderRecord.Read(ref reader, 0), 0),
            ControlRecordType.SnapshotFooter => " SnapshotFooter " + Json(SnapshotFooterRecord.Read(ref reader, 0), 0),
            ControlRecordType.KRaftVersion => " KRaftVersion " + Json(KRaftVersionRecord.Read(ref reader, 0), 0),
            ControlRecordType.KRaftVoters => " KRaftVoters " + Json(VotersRecord.Read(ref reader, 0), 0),
            _ => $" controlType: UNKNOWN({(short)type})",
        };
    }

    /// <summary>A message as one JSON object.</summary>
    public static string Json(IJsonMessage message, short version) => Write(json => message.WriteJson(json, version));

    public static string Write(Action<Utf8JsonWriter> write)
    {
        using MemoryStream bytes = new();
        using (Utf8JsonWriter json = new(bytes, Form)) write(json);
        return Encoding.UTF8.GetString(bytes.GetBuffer(), 0, (int)bytes.Length);
    }
}
