namespace KafkaCompatBroker.Tools.Security;

/// <summary>A principal as command lines have it: User:alice.</summary>
internal sealed record PrincipalName(string Type, string Name)
{
    /// <exception cref="ToolFailure">The text is not a principal.</exception>
    public static PrincipalName Read(string text) => text.Trim().Split(':', 2) is [{ Length: > 0 } type, { Length: > 0 } name]
        ? new PrincipalName(type, name)
        : throw new ToolFailure($"expected a string in format principalType:principalName but got {text.Trim()}");

    public override string ToString() => $"{Type}:{Name}";
}
