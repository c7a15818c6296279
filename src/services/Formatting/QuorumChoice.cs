namespace KafkaCompatBroker.Formatting;

/// <summary>The option of the format command that chooses the quorum. A broker and a static quorum need none.</summary>
/// <param name="IsStandalone">--standalone.</param>
/// <param name="JoinsOthers">--no-initial-controllers.</param>
/// <param name="Controllers">The value of --initial-controllers.</param>
public sealed record QuorumChoice(bool IsStandalone = false, bool JoinsOthers = false, string? Controllers = null)
{
    /// <summary>The option as the user would type it.</summary>
    public override string ToString() =>
        IsStandalone ? "--standalone" : JoinsOthers ? "--no-initial-controllers"
        : Controllers is null ? "" : $"--initial-controllers {Controllers}";
}
