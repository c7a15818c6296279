using System.Collections;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using KafkaCompatBroker.Memory;

namespace KafkaCompatBroker.Host;

/// <summary>
/// Gives the young generation the size of the memory plan. The runtime sizes it by the processor's cache, however many processors fill it.
/// It reads another size only before Main, from its environment or from a constant of the build. So the process executes itself again with
/// that variable, which keeps its id and its standard streams.
/// </summary>
internal static partial class YoungGeneration
{
    private const string SizeVariable = "DOTNET_GCgen0size";

    /// <summary>Whether <see cref="FitToPlan"/> has enlarged it.</summary>
    public static bool IsEnlarged => Environment.GetEnvironmentVariable(SizeVariable) == Setting(MemoryPlan.OfProcess);

    /// <summary>Call it before anything is read or started. If the system refuses, the node runs with the runtime's size.</summary>
    /// <param name="arguments">Those of Main. /proc/self/cmdline has one more under Rosetta.</param>
    public static void FitToPlan(string[] arguments)
    {
        // With a JIT compiler a second start costs too much, and a debugger would lose the process.
        if (!OperatingSystem.IsLinux() || RuntimeFeature.IsDynamicCodeSupported) return;
        if (GC.GetConfigurationVariables().GetValueOrDefault("GCGen0MaxBudget") is not long presentBytes) return;
        if (ShouldEnlarge(MemoryPlan.OfProcess, presentBytes, Environment.GetEnvironmentVariables())) ExecuteAgain(arguments);
    }

    /// <summary>Not for a small gain, and not if the user tunes the collector. The limits of the heap are part of the plan.</summary>
    public static bool ShouldEnlarge(MemoryPlan plan, long presentBytes, IDictionary environment)
    {
        foreach (string name in environment.Keys)
        {
            bool isLimit = name.StartsWith("DOTNET_GCHeapHardLimit", StringComparison.Ordinal) || name == "DOTNET_GCTotalPhysicalMemory";
            if (!isLimit && name.StartsWith("DOTNET_GC", StringComparison.OrdinalIgnoreCase)) return false;
        }

        return plan.YoungBytes >= 2 * presentBytes;
    }

    /// <summary>As execv takes it: the name by which the program was called comes first, and a null pointer last.</summary>
    public static string?[] CommandLineOf(string[] arguments) => [Environment.GetCommandLineArgs()[0], .. arguments, null];

    /// <summary>After a start through the dynamic loader, that is the process's program, and it would not take our arguments.</summary>
    public static bool IsLoader(string program) => Path.GetFileName(program).StartsWith("ld-", StringComparison.Ordinal);

    private static string Setting(MemoryPlan plan) => $"{plan.YoungBytes:x}";

    private static void ExecuteAgain(string[] arguments)
    {
        if (Environment.ProcessPath is not { } program || IsLoader(program)) return;

        // Without the variable the new process would come here again.
        if (SetVariable(SizeVariable, Setting(MemoryPlan.OfProcess), overwrite: 1) != 0) return;
        _ = Execute(program, CommandLineOf(arguments));
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetVariable(string name, string value, int overwrite);

    [LibraryImport("libc", EntryPoint = "execv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string program, string?[] arguments);
}
