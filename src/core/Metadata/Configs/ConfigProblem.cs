namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>Why a set of properties is refused.</summary>
/// <param name="IsInvalidRequest">True for INVALID_REQUEST, false for INVALID_CONFIG.</param>
/// <param name="Message">One line for the client.</param>
/// <param name="Property">The property at fault, if the others can be checked without it.</param>
public sealed record ConfigProblem(bool IsInvalidRequest, string Message, string? Property = null)
{
    public static ConfigProblem Config(string message) => new(false, message);

    public static ConfigProblem Request(string message, string? property = null) => new(true, message, property);
}
