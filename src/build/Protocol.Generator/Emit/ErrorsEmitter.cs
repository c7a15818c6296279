using KafkaCompatBroker.Protocol.Generator.Spec;

namespace KafkaCompatBroker.Protocol.Generator.Emit;

/// <summary>Emits CountErrors for responses: every error code in them, their own and those of their parts.</summary>
internal static class ErrorsEmitter
{
    /// <summary>Whether a response has an error code anywhere.</summary>
    public static bool Suits(MessageSpec message) => message.Role == MessageRole.Response && HasErrors(message, message.Body);

    public static void Emit(CodeWriter code, MessageSpec message, StructSpec item, bool isMessage)
    {
        code.Open($"{(isMessage ? "public" : "internal")} int CountErrors(IErrorCounts errors)");
        code.Line("int none = 0;");
        foreach (FieldSpec field in item.Fields)
        {
            if (field is { Type: WireType.Error, IsArray: false })
            {
                code.Open($"if ({field.Name} == ErrorCode.None)");
                code.Line("none++;");
                code.Close();
                code.Open("else");
                code.Line(CountOf(item, field));
                code.Close();
                code.Line();
            }
            else if (field.IsStruct && HasErrors(message, message.FindStruct(field.StructName)!))
            {
                EmitPart(code, field);
            }
        }

        code.Line("return none;");
        code.Close();
    }

    public static bool HasErrors(MessageSpec message, StructSpec item)
    {
        foreach (FieldSpec field in item.Fields)
        {
            if (field is { Type: WireType.Error, IsArray: false }
                || (field.IsStruct && HasErrors(message, message.FindStruct(field.StructName)!)))
            {
                return true;
            }
        }

        return false;
    }

    private static string CountOf(StructSpec item, FieldSpec error) =>
        error.Name != "ErrorCode" && HasField(item, "ErrorCode") ? $"errors.AddSecondary({error.Name});"
        : $"errors.Add({error.Name}, {(HasField(item, "ErrorMessage") ? "ErrorMessage" : "null")});";

    private static bool HasField(StructSpec item, string name)
    {
        foreach (FieldSpec field in item.Fields)
        {
            if (field.Name == name) return true;
        }

        return false;
    }

    private static void EmitPart(CodeWriter code, FieldSpec field)
    {
        if (!field.IsArray)
        {
            string part = FieldDefaults.IsLazyStruct(field) ? FieldDefaults.BackingField(field) : field.Name;
            code.Line($"none += {part}?.CountErrors(errors) ?? 0;");
            return;
        }

        code.Open($"foreach ({field.StructName} one in {field.Name}{(field.IsNullable ? " ?? []" : "")})");
        code.Line("none += one.CountErrors(errors);");
        code.Close();
        code.Line();
    }
}
