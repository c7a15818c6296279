namespace KafkaCompatBroker.Testing;

/// <summary>A test that needs root on Linux, and perhaps a program.</summary>
public sealed class RootFactAttribute : FactAttribute
{
    public RootFactAttribute(string? program = null) =>
        Skip = OtherUser.Impossible ?? (program is null || Folders.IsOnPath(program) ? null : $"{program} is not installed");
}
