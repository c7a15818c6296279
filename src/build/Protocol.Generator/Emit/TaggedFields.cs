using KafkaCompatBroker.Protocol.Generator.Spec;

namespace KafkaCompatBroker.Protocol.Generator.Emit;

/// <summary>Decides which tagged fields are sent. Size and Write must agree to the byte, so both use this class.</summary>
internal static class TaggedFields
{
    /// <summary>The version has the field, and its value is not the default.</summary>
    public static string Condition(FieldSpec field, VersionScope scope)
    {
        string version = scope.Within(field.Versions);
        string differs = FieldDefaults.Differs(field);
        return version.Length > 0 ? $"{version} && {differs}" : differs;
    }

    /// <summary>Emits a block for each field, which runs when the field is sent.</summary>
    public static void WhenSent(CodeWriter code, List<FieldSpec> tagged, VersionScope scope, Action<FieldSpec, VersionScope> emit)
    {
        VersionScope flexible = scope.Narrow(scope.FlexibleVersions);
        foreach (FieldSpec field in tagged)
        {
            code.Open($"if ({Condition(field, flexible)})");
            emit(field, flexible.Narrow(field.Versions));
            code.Close();
            code.Line();
        }
    }
}
