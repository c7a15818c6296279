namespace KafkaCompatBroker.Tools;

/// <summary>The error message for a class that only a JVM can load.</summary>
internal static class JavaOnly
{
    public static string Class(string name) =>
        $"{name} is Java code and is not part of this folder: use the tool of the Apache Kafka download, "
            + $"https://kafka.apache.org/downloads, "
        + "with bootstrap.servers pointing here.";
}
