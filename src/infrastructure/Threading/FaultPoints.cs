using System.Diagnostics.CodeAnalysis;

namespace KafkaCompatBroker.Threading;

/// <summary>
/// The places at which a test can throw: around calls on files, applied records and supervised work. They exist only in a process that has
/// the runtime option, and the compiler removes them from the executable.
/// </summary>
public static class FaultPoints
{
    private const string Option = "KafkaCompatBroker.HasFaultPoints";

    [FeatureSwitchDefinition(Option)]
    public static bool AreEnabled { get; } = AppContext.TryGetSwitch(Option, out bool isSet) && isSet;

    public static void Pass(string point)
    {
        if (AreEnabled) Supervisor.Current.Injector?.Invoke(point);
    }
}
