using System.Diagnostics;

namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>What the machine offers to these tests; a test whose means are missing is counted as skipped, with the reason.</summary>
internal static class Requirements
{
    public static string BrokerHome => Folders.Broker;

    public static string RepositoryRoot => Folders.Repository;

    public static string? KafkaHome => Folders.Kafka;

    public static string? NoKafkaTools => Folders.NoKafka;

    public static string? NoKcat { get; } = OnPath("kcat") ? null : "kcat is not installed";

    /// <summary>Needed to run many tools in one JVM, and for checkers that come as Java source.</summary>
    public static string? NoJavaCompiler { get; } = OnPath("javac") ? NoKafkaTools : "javac is not installed";

    /// <summary>Tests of the command line itself need our executable; the folder of another implementation does not hold it.</summary>
    public static string? NoBrokerExecutable { get; } =
        File.Exists(Path.Combine(BrokerHome, "kafka-broker")) ? null : "BROKER_HOME holds no kafka-broker executable";

    /// <summary>Why this user cannot create the namespaces that these options of unshare name; null if they can.</summary>
    public static string? NoNamespaces(string[] options)
    {
        if (!OnPath("unshare")) return "unshare is not installed";
        using Process probe = Process.Start("unshare", [.. options, "true"]);
        probe.WaitForExit();
        return probe.ExitCode == 0 ? null : "this user may not create namespaces";
    }

    public static bool OnPath(string command) => Folders.IsOnPath(command);
}

/// <summary>Needs Apache Kafka's own tools.</summary>
internal sealed class KafkaToolsFactAttribute : FactAttribute
{
    public KafkaToolsFactAttribute() => Skip = Requirements.NoKafkaTools;
}

/// <summary>Needs Apache Kafka's own tools.</summary>
internal sealed class KafkaToolsTheoryAttribute : TheoryAttribute
{
    public KafkaToolsTheoryAttribute() => Skip = Requirements.NoKafkaTools;
}

/// <summary>Needs Apache Kafka's own tools in one JVM.</summary>
internal sealed class ToolSessionFactAttribute : FactAttribute
{
    public ToolSessionFactAttribute() => Skip = Requirements.NoJavaCompiler;
}

/// <summary>Needs Apache Kafka's own classes in one JVM.</summary>
internal sealed class ToolSessionTheoryAttribute : TheoryAttribute
{
    public ToolSessionTheoryAttribute() => Skip = Requirements.NoJavaCompiler;
}

internal sealed class KcatFactAttribute : FactAttribute
{
    public KcatFactAttribute() => Skip = Requirements.NoKcat;
}

/// <summary>Needs our executable in BROKER_HOME.</summary>
internal sealed class BrokerExecutableFactAttribute : FactAttribute
{
    public BrokerExecutableFactAttribute() => Skip = Requirements.NoBrokerExecutable;
}
