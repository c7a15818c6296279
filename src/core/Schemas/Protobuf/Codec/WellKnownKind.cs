namespace KafkaCompatBroker.Schemas.Protobuf.Codec;

/// <summary>The messages that have a JSON form of their own.</summary>
internal enum WellKnownKind { None, Wrapper, Value, Timestamp, Duration, FieldMask, Any }

internal static class WellKnownKinds
{
    public const string NullValue = "google.protobuf.NullValue";

    private const string Package = "google.protobuf.";

    /// <summary>The fields are checked too, because a schema can declare any message under these names.</summary>
    public static WellKnownKind Of(ProtoMessage message)
    {
        if (!message.FullName.StartsWith(Package, StringComparison.Ordinal) || message.Fields.Count > 6) return WellKnownKind.None;
        string shape = string.Join(' ', message.Fields.Values.Select(static field => $"{field.Number}:{field.Type}"));
        return (message.FullName[Package.Length..], shape) switch
        {
            ("Timestamp", "1:Int64 2:Int32") => WellKnownKind.Timestamp,
            ("Duration", "1:Int64 2:Int32") => WellKnownKind.Duration,
            ("FieldMask", "1:String") => WellKnownKind.FieldMask,
            ("Any", "1:String 2:Bytes") => WellKnownKind.Any,
            ("Value", "1:Enum 2:Double 3:String 4:Bool 5:Message 6:Message") => WellKnownKind.Value,
            ("Struct" or "ListValue", "1:Message") or ("DoubleValue", "1:Double") or ("FloatValue", "1:Float") or ("Int64Value", "1:Int64")
                or ("UInt64Value", "1:Uint64") or ("Int32Value", "1:Int32") or ("UInt32Value", "1:Uint32") or ("BoolValue", "1:Bool")
                or ("StringValue", "1:String") or ("BytesValue", "1:Bytes") => WellKnownKind.Wrapper,
            _ => WellKnownKind.None,
        };
    }
}
