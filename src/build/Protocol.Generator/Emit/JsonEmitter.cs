using KafkaCompatBroker.Protocol.Generator.Spec;

namespace KafkaCompatBroker.Protocol.Generator.Emit;

/// <summary>Emits WriteJson for messages stored in logs, in the format that Apache Kafka's tools print.</summary>
internal static class JsonEmitter
{
    public static bool Suits(MessageSpec message) =>
        message.Role is not (MessageRole.Request or MessageRole.Response or MessageRole.Header);

    public static void Emit(CodeWriter code, StructSpec item, VersionScope scope, bool isMessage)
    {
        code.Open($"{(isMessage ? "public" : "internal")} void WriteJson(Utf8JsonWriter writer, short version)");
        code.Line("writer.WriteStartObject();");
        foreach (FieldSpec field in item.Fields)
        {
            code.Under(field.IsTagged ? TaggedFields.Condition(field, scope) : scope.Within(field.Versions));
            EmitField(code, field);
        }

        code.EndConditions();
        code.Line("writer.WriteEndObject();");
        code.Close();
    }

    private static void EmitField(CodeWriter code, FieldSpec field)
    {
        code.Line($"writer.WritePropertyName(\"{char.ToLowerInvariant(field.Name[0])}{field.Name.Substring(1)}\");");
        bool mayLack = field.IsNullable && (field.IsArray || field.Type is WireType.Struct or WireType.Bytes or WireType.Records);
        if (mayLack)
        {
            code.Open($"if ({field.Name} is null)");
            code.Line("writer.WriteNullValue();");
            code.Close();
            code.Open("else");
        }

        if (field.IsArray)
        {
            code.Line("writer.WriteStartArray();");
            code.Open($"foreach ({FieldTypes.Element(field)} element in {field.Name})");
            code.Line(Value(field.Type, "element"));
            code.Close();
            code.Line();
            code.Line("writer.WriteEndArray();");
        }
        else
        {
            bool isMemory = field.Type is WireType.Bytes or WireType.Records;
            code.Line(Value(field.Type, mayLack && isMemory ? field.Name + ".Value" : field.Name));
        }

        if (mayLack) code.Close();
    }

    private static string Value(WireType type, string value) => type switch
    {
        WireType.Bool => $"writer.WriteBooleanValue({value});",
        WireType.Error => $"writer.WriteNumberValue((short){value});",
        WireType.Float64 => $"writer.WriteRawValue(JavaNumber.Text({value}));",
        WireType.Uuid => $"writer.WriteStringValue({value}.ToString());",
        WireType.Text => $"writer.WriteStringValue({value});",
        WireType.Bytes or WireType.Records => $"writer.WriteBase64StringValue({value}.Span);",
        WireType.Struct => $"{value}.WriteJson(writer, version);",
        _ => $"writer.WriteNumberValue({value});",
    };
}
