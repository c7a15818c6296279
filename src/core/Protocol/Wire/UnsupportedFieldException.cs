namespace KafkaCompatBroker.Protocol.Wire;

/// <summary>
/// A message holds a non-ignorable value that its version cannot carry. This is a bug in the code that writes the message.
/// </summary>
public sealed class UnsupportedFieldException(string message) : InvalidOperationException(message)
{
    internal static UnsupportedFieldException NotInVersion(string field, short version) =>
        new($"{field} has a value, but version {version} does not carry it");

    internal static UnsupportedFieldException NullNotInVersion(string field, short version) =>
        new($"{field} is null, but version {version} cannot carry null");
}
