namespace KafkaCompatBroker.Mirroring.Reports;

/// <summary>A command, or one step of it, has failed. The message is for the user.</summary>
public sealed class CommandFailure(string message) : Exception(message)
{
    /// <summary>Whether the cause is a right that the user lacks.</summary>
    public bool IsDenied { get; init; }
}
