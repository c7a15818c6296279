using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Protobuf.Codec;

/// <summary>Converts Protobuf's JSON mapping to a message. A field may have its name of the schema or its name in JSON.</summary>
internal sealed class ProtoEncoder(IReadOnlyDictionary<string, ProtoMessage> messages, WorkBudget budget)
{
    private const int IntegerDigitsMax = 20;

    private readonly ValuePath _path = new(budget);

    public byte[] Message(ProtoMessage type, JsonTree json)
    {
        WireMessage message = new();
        switch (WellKnownKinds.Of(type))
        {
            case WellKnownKind.Wrapper:
                Field(message, type.Fields[1], json);
                break;
            case WellKnownKind.Value:
                int number = json.IsNull ? 1 : json.IsNumber ? 2 : json.IsString ? 3 : json.IsBoolean ? 4 : json.IsObject ? 5 : 6;
                Field(message, type.Fields[number], json);
                break;
            case WellKnownKind.FieldMask when json.IsString:
                foreach (string path in json.Text.Split(',', StringSplitOptions.RemoveEmptyEntries))
                {
                    message.Add(type.Fields[1], Text(JsonNamingPolicy.SnakeCaseLower.ConvertName(path)));
                }

                break;
            case (WellKnownKind.Timestamp or WellKnownKind.Duration) and var kind when !json.IsObject:
                (long seconds, long nanos) = kind == WellKnownKind.Timestamp
                    ? IsoTime.Parse(json.Text) ?? throw Mismatch("a time such as \"2024-12-31T23:59:59Z\"", json) : Duration(json);
                message.Add(type.Fields[1], new WireValue((ulong)seconds));
                message.Add(type.Fields[2], new WireValue((ulong)nanos));
                break;
            case WellKnownKind.Any when json.StringOf("@type") is { } url:
                message.Add(type.Fields[1], Text(url));
                message.Add(type.Fields[2], WireValue.Of(Packed(url, json)));
                break;
            default:
                return Members(type, json.IsObject ? json.Members : throw Mismatch($"an object for the message {type}", json));
        }

        return message.ToBytes();
    }

    private static WireValue Text(string text) => WireValue.Of(Encoding.UTF8.GetBytes(text));

    private (long Seconds, long Nanos) Duration(JsonTree json)
    {
        if (!json.Text.EndsWith('s') || ExactNumber.Parse(json.Text[..^1])?.Scaled(9, 21) is not { } nanos)
        {
            throw Mismatch("a duration such as \"1.5s\"", json);
        }

        return ((long)(nanos / IsoTime.NanosPerSecond), (long)(nanos % IsoTime.NanosPerSecond));
    }

    private byte[] Packed(string url, JsonTree json)
    {
        ProtoMessage type = messages.GetValueOrDefault(url.Split('/')[^1])
            ?? throw _path.Reject($"has the type '{Excerpt.Of(url)}', which the schema neither defines nor imports");
        _path.Enter("value");
        byte[] bytes = WellKnownKinds.Of(type) == WellKnownKind.None ? Members(type, json.Members.Where(member => member.Key != "@type"))
            : Message(type, json["value"] ?? throw _path.Reject("is missing"));
        _path.Leave();
        return bytes;
    }

    private byte[] Members(ProtoMessage type, IEnumerable<KeyValuePair<string, JsonTree>> members)
    {
        WireMessage message = new();
        Dictionary<string, string> given = [];
        foreach ((string name, JsonTree value) in members)
        {
            ProtoField field = type.FieldsByName.GetValueOrDefault(name) ?? throw _path.Reject(
                $"has no field '{Excerpt.Of(name)}' in {type}. "
                + $"Its fields are {Excerpt.OfList(type.Fields.Values.Select(known => known.Name))}");
            bool holdsNull = !field.IsRepeated && field.Target?.FullName is "google.protobuf.Value" or WellKnownKinds.NullValue;
            if (value.IsNull && !holdsNull) continue;
            string slot = field.Oneof ?? field.Name;
            if (!given.TryAdd(slot, name)) throw _path.Reject($"may have only one of '{Excerpt.Of(given[slot])}' and '{Excerpt.Of(name)}'");
            Field(message, field, value);
        }

        return type.RequiredFields.Find(field => message.All(field).Count == 0) is { } missing
            ? throw _path.Reject($"lacks the required field '{missing.Name}'") : message.ToBytes();
    }

    private void Field(WireMessage message, ProtoField field, JsonTree json)
    {
        _path.Enter(field.Name);
        if (field.IsMap)
        {
            foreach ((string key, JsonTree value) in json.IsObject ? json.Members : throw Mismatch("an object", json))
            {
                WireMessage entry = new();
                entry.Add(field.Message!.Fields[1], Value(field.Message.Fields[1], JsonTree.String(key)));
                entry.Add(field.Message.Fields[2], Value(field.Message.Fields[2], value));
                message.Add(field, WireValue.Of(entry.ToBytes(omitsDefaults: false)));
            }
        }
        else
        {
            IReadOnlyList<JsonTree> values = !field.IsRepeated ? [json] : json.IsArray ? json.Items : throw Mismatch("an array", json);
            foreach (JsonTree value in values) message.Add(field, Value(field, value));
        }

        _path.Leave();
    }

    private WireValue Value(ProtoField field, JsonTree json) => field.Type switch
    {
        FieldType.Message or FieldType.Group => WireValue.Of(Message(field.Message!, json)),
        FieldType.String => json.IsString ? Text(json.Text) : throw Mismatch("a string", json),
        FieldType.Bytes => WireValue.Of(Bytes(json)),
        FieldType.Bool => json.Text is "true" or "false" ? new(json.Text == "true" ? 1u : 0u) : throw Mismatch("true or false", json),
        FieldType.Float or FieldType.Double => double.TryParse(json.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out double real)
            ? WireValue.OfReal(field.Type, real) : throw Mismatch("a number", json),
        FieldType.Enum when json.IsNull && field.Enum!.FullName == WellKnownKinds.NullValue => default,
        FieldType.Enum when !json.IsNumber => field.Enum!.Numbers.TryGetValue(json.Text, out int number)
            ? new((ulong)number) : throw Mismatch($"one of {Excerpt.OfList(field.Enum.Numbers.Keys)}", json),
        _ => Integer(field.Type, json.Text) ?? throw Mismatch($"an integer that fits in {field.TypeText}", json),
    };

    private static WireValue? Integer(FieldType type, string text) =>
        ExactNumber.Parse(text)?.Scaled(0, IntegerDigitsMax) is { } whole ? WireValue.OfInteger(type, (Int128)whole) : null;

    private byte[] Bytes(JsonTree json)
    {
        try
        {
            return json.IsString
                ? Base64Url.DecodeFromChars(json.Text.Replace('+', '-').Replace('/', '_')) : throw Mismatch("a string in Base64", json);
        }
        catch (FormatException)
        {
            throw Mismatch("a string in Base64", json);
        }
    }

    private InvalidPayloadException Mismatch(string expected, JsonTree json) => _path.Reject($"must be {expected}, not {json.Describe()}");
}
